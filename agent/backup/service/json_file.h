// Stores protocol structs in files that only root can read.

#pragma once

#include <optional>
#include <string>

#include "common/files.h"
#include "common/json_codec.h"
#include "protocol/encoding/fields.h"

namespace skep::backup {

/// Fails with Code::Invalid.
template <typename T>
Result<T> decode_json_text(std::string_view text) {
  const auto json = parse_json(text);
  return json ? decode_json<T>(*json) : json.error();
}

/// Returns nullopt if the file is missing, unreadable or malformed.
template <typename T>
std::optional<T> read_json_file(const std::string& path) {
  const auto text = read_file(path);
  if (!text || !*text) return std::nullopt;
  auto value = decode_json_text<T>(**text);
  return value ? std::optional(std::move(*value)) : std::nullopt;
}

/// Replaces the file atomically and durably.
template <typename T>
Result<void> write_json_file(const std::string& path, const T& value) {
  return replace_file(path, dump_json(encode_json(value)) + "\n", 0600);
}

}  // namespace skep::backup
