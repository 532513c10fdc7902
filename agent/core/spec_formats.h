// The formats that spec_validation.cc requires of text fields.

#pragma once

#include <algorithm>
#include <string_view>

#include "common/ipv4.h"
#include "common/strings.h"

namespace skep::agent::spec_formats {

inline bool is_alphanumeric_or(std::string_view punctuation, std::string_view text) {
  return std::ranges::all_of(text, [&](char c) { return is_letter_digit_or(punctuation, c); });
}

inline bool is_line(std::string_view text) {
  return std::ranges::none_of(text, [](unsigned char c) { return c < 0x20 || c == 0x7f; });
}

/// One argument of a command, which cannot be taken for an option.
inline bool is_word(std::string_view text) {
  return is_line(text) && !text.starts_with('-') &&
         text.find_first_of(" '\"\\$") == std::string_view::npos;
}

/// Also safe in a shell script, in a URL and as a file name.
inline bool is_name(std::string_view text) {
  return is_alphanumeric_or("._-", text) && !text.starts_with('-') && !text.starts_with('.');
}

inline bool is_directory(std::string_view text) {
  return is_word(text) && text.starts_with('/') && !text.ends_with('/') && !contains(text, "..") &&
         !contains(text, ":");
}

inline bool is_device(std::string_view text) {
  return is_line(text) && text.starts_with("/dev/") && !contains(text, "..");
}

inline bool is_address(std::string_view text) {
  return parse_ipv4(text).has_value();
}

inline bool is_subnet(std::string_view text) {
  return parse_cidr(text).has_value();
}

inline bool is_url(std::string_view text) {
  return is_alphanumeric_or("/:@%+=&?!,._~-", text) && !text.starts_with('-');
}

/// A location for restic. Its other backends, such as rclone, would run a program.
inline bool is_repository(std::string_view text) {
  return is_line(text) && (text.starts_with('/') || text.starts_with("s3:") ||
                           text.starts_with("sftp:") || text.starts_with("rest:"));
}

inline bool is_host_pattern(std::string_view text) {
  return is_alphanumeric_or("./:_-%", text);
}

/// apt takes a trailing hyphen for a removal.
inline bool is_package(std::string_view text) {
  return is_alphanumeric_or("+._-", text) && !text.starts_with('-') && !text.ends_with('-');
}

/// MariaDB would take the end of a very long line for another option.
inline bool is_short_line(std::string_view text) {
  constexpr std::size_t kMaxBytes = 255;
  return is_line(text) && text.size() <= kMaxBytes;
}

/// A name or keyword of SQL.
inline bool is_sql_name(std::string_view text) {
  return is_alphanumeric_or(" _$.-%*", text);
}

}  // namespace skep::agent::spec_formats
