// Converts structs to and from JSON by their fields() tables (see protocol/encoding/fields.h).
//
// A Duration or Utc is a number of milliseconds, Bytes is a count, and an empty optional is null.
// An enum is stored by name if it is ReasonCode or has enum_names(). Any other enum E is stored by
// number and needs a function highest(E) that returns its last enumerator.
// A variant is an object with one key, the kName of its alternative.
// Secrets are deliberately not supported. Include this header from source files only.

#pragma once

#include <algorithm>
#include <concepts>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "common/ids.h"
#include "common/json.h"
#include "common/reason.h"
#include "common/result.h"
#include "common/time.h"
#include "common/units.h"

namespace skep {
namespace json_codec {

template <typename T, template <typename...> typename Template>
inline constexpr bool kIsA = false;
template <template <typename...> typename Template, typename... Arguments>
inline constexpr bool kIsA<Template<Arguments...>, Template> = true;

constexpr Code highest(Code) {
  return Code::Denied;
}

template <typename M, typename F>
void for_each_field(M& m, F&& f) {
  if constexpr (std::same_as<const M, const Explanation>) {
    f("cause", m.cause);
    f("evidence", m.evidence);
    f("fix", m.fix);
  } else if constexpr (std::same_as<const M, const Error>) {
    f("code", m.code);
    f("message", m.message);
    f("reason", m.reason);
    f("explanation", m.explanation);
  } else {
    fields(m, f);
  }
}

template <typename T>
bool read(const Json& json, T& value, std::string& path);

template <typename... Each>
bool read_variant(const Json& json, std::variant<Each...>& value, std::string& path) {
  if (!json.is_object() || json.size() != 1) return false;
  const auto only = json.begin();
  return ((only.key() == Each::kName && read(*only, value.template emplace<Each>(), path)) || ...);
}

/// Returns false if `json` has the wrong type or is out of range for `value`. In that case `path`
/// receives the keys that lead to the bad value.
template <typename T>
bool read(const Json& json, T& value, std::string& path) {
  if constexpr (std::same_as<T, bool>) {
    value = json_bool(json);
    return json.is_boolean();
  } else if constexpr (std::same_as<T, std::string>) {
    value = json_string(json);
    return json.is_string();
  } else if constexpr (std::same_as<T, double>) {
    if (json.is_number()) value = json.get<double>();
    return json.is_number();
  } else if constexpr (std::integral<T>) {
    value = static_cast<T>(json_int(json));
    if (json.is_number_unsigned()) return std::in_range<T>(json.get<std::uint64_t>());
    return json.is_number_integer() && std::in_range<T>(json_int(json));
  } else if constexpr (std::same_as<T, ReasonCode>) {
    // A later version may have added codes.
    value = parse_reason(json_string(json)).value_or(Reason::None);
    return json.is_string();
  } else if constexpr (requires { enum_names(value); }) {
    const auto& names = enum_names(value);
    const auto name = std::ranges::find(names, json_string(json));
    if (!json.is_string() || name == names.end()) return false;
    value = static_cast<T>(name - names.begin());
    return true;
  } else if constexpr (std::is_enum_v<T>) {
    unsigned number = 0;
    if (!read(json, number, path) || number > static_cast<unsigned>(highest(T{}))) return false;
    value = static_cast<T>(number);
    return true;
  } else if constexpr (std::same_as<T, Duration> || std::same_as<T, Utc>) {
    Duration::rep milliseconds = 0;
    if (!read(json, milliseconds, path)) return false;
    value = T(Duration(milliseconds));
    return true;
  } else if constexpr (std::same_as<T, Bytes>) {
    return read(json, value.count, path);
  } else if constexpr (kIsA<T, Id>) {
    return read(json, value.value, path);
  } else if constexpr (kIsA<T, std::optional>) {
    value.reset();
    return json.is_null() || read(json, value.emplace(), path);
  } else if constexpr (kIsA<T, std::variant>) {
    return read_variant(json, value, path);
  } else if constexpr (kIsA<T, std::vector>) {
    value.clear();
    for (const Json& item : json_array(json)) {
      if (!read(item, value.emplace_back(), path)) return false;
    }
    return json.is_array();
  } else if constexpr (kIsA<T, std::map>) {
    value.clear();
    for (const auto& [key, item] : json_object(json).items()) {
      if (!read(item, value[typename T::key_type(key)], path)) return false;
    }
    return json.is_object();
  } else {
    bool valid = json.is_object();
    for_each_field(value, [&](std::string_view key, auto& member) {
      const auto found = json.find(key);
      if (!valid || found == json.end() || read(*found, member, path)) return;
      valid = false;
      path.insert(0, "." + std::string(key));
    });
    return valid;
  }
}

}  // namespace json_codec

/// Returns `value` as JSON. A struct becomes an object with one key for each row of its table.
template <typename T>
Json encode_json(const T& value) {
  using json_codec::kIsA;
  if constexpr (std::is_arithmetic_v<T> || std::same_as<T, std::string>) {
    return value;
  } else if constexpr (std::same_as<T, ReasonCode>) {
    return to_string(value);
  } else if constexpr (requires { enum_names(value); }) {
    return enum_names(value)[static_cast<std::size_t>(value)];
  } else if constexpr (std::is_enum_v<T>) {
    return static_cast<unsigned>(value);
  } else if constexpr (std::same_as<T, Duration>) {
    return value.count();
  } else if constexpr (std::same_as<T, Utc>) {
    return value.time_since_epoch().count();
  } else if constexpr (std::same_as<T, Bytes>) {
    return value.count;
  } else if constexpr (kIsA<T, Id>) {
    return value.value;
  } else if constexpr (kIsA<T, std::optional>) {
    return value ? encode_json(*value) : Json();
  } else if constexpr (kIsA<T, std::variant>) {
    Json object = Json::object();
    std::visit([&](const auto& held) { object[std::string(held.kName)] = encode_json(held); },
               value);
    return object;
  } else if constexpr (kIsA<T, std::vector>) {
    Json array = Json::array();
    for (const auto& item : value) array.push_back(encode_json(item));
    return array;
  } else if constexpr (kIsA<T, std::map>) {
    static_assert(std::constructible_from<typename T::key_type, std::string>);
    Json object = Json::object();
    for (const auto& [key, item] : value) object[json_string(encode_json(key))] = encode_json(item);
    return object;
  } else {
    Json object = Json::object();
    json_codec::for_each_field(value, [&](std::string_view key, const auto& member) {
      object[std::string(key)] = encode_json(member);
    });
    return object;
  }
}

/// The inverse of encode_json(). Unknown keys are ignored, and a member whose key is missing keeps
/// its default. Fails with Code::Invalid if a value has the wrong type or is out of range.
template <typename T>
Result<T> decode_json(const Json& json) {
  T value{};
  std::string path;
  if (!json_codec::read(json, value, path)) {
    return Error{Code::Invalid, "unexpected JSON value at $" + path};
  }
  return Result<T>(tl::in_place, std::move(value));
}

}  // namespace skep
