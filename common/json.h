// Parsing, printing and reading of JSON values without exceptions.
//
// Build values with nlohmann-json directly (include <nlohmann/json.hpp> in the source file). Read
// them with the functions below: the library's own accessors throw on a wrong type, and its const
// operator[] has undefined behavior on a missing key.

#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"

namespace skep {

using Json = nlohmann::json;

/// The deepest nesting of arrays and objects that parse_json() accepts. Copying and printing a
/// value are recursive, so deeper input could overflow the stack.
inline constexpr int kMaxJsonDepth = 64;

/// Parses untrusted text. The caller limits its size. Fails with Code::Invalid on a syntax error,
/// invalid UTF-8, or nesting beyond kMaxJsonDepth.
Result<Json> parse_json(std::string_view text);

/// Prints `value` with `indent` spaces per level, or on one line if `indent` is 0. Keys are sorted.
/// Bytes that are not valid UTF-8 become U+FFFD.
std::string dump_json(const Json& value, int indent = 0);

/// Returns the value at `path`, or null if there is none. A path is a list of object keys joined by
/// dots ("datacenter.name"). The empty path means `value` itself.
const Json& json_at(const Json& value, std::string_view path);

/// Like json_at(), but for one type. A value that is missing or has another type reads as "", 0,
/// false, [] or {}.
std::string json_string(const Json& value, std::string_view path = {});
std::int64_t json_int(const Json& value, std::string_view path = {});
double json_double(const Json& value, std::string_view path = {});
bool json_bool(const Json& value, std::string_view path = {});
const Json& json_array(const Json& value, std::string_view path = {});
const Json& json_object(const Json& value, std::string_view path = {});
std::vector<std::string> json_strings(const Json& value, std::string_view path = {});

}  // namespace skep
