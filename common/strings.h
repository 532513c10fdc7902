// String helpers. All of them work on bytes and ignore the locale. Results own their memory, so it
// is safe to pass a temporary.

#pragma once

#include <algorithm>
#include <charconv>
#include <concepts>
#include <cstddef>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace skep {

inline constexpr std::string_view kWhitespace = " \t\r\n";

/// Splits `text` at each `separator`. Empty parts are kept, except at the very end: "a,,b," gives
/// {"a", "", "b"}, and "" gives no parts.
std::vector<std::string> split(std::string_view text, char separator);

/// Splits `text` at each "\n". A "\r" stays in its line, so a file can be written back unchanged.
std::vector<std::string> split_lines(std::string_view text);

/// Like split_lines(), but also accepts "\r\n", which programs print through a terminal.
std::vector<std::string> split_crlf_lines(std::string_view text);

/// Splits `text` at runs of whitespace. No field is empty.
std::vector<std::string> split_fields(std::string_view text);

/// Returns the text before the first "\n", or all of it if there is none.
std::string first_line(std::string_view text);

/// Returns the text between the first `open` and the next `close`. Returns "" if there is no
/// `open`, and everything after `open` if there is no `close`.
std::string text_between(std::string_view text, std::string_view open, std::string_view close);

/// Removes any of `characters` from both ends of `text`.
std::string trim(std::string_view text, std::string_view characters = kWhitespace);

/// Removes whitespace from the end of `text`.
std::string trim_right(std::string_view text);

/// Removes one pair of single or double quotes that encloses all of `text`.
std::string without_quotes(std::string_view text);

/// Returns the first `max_bytes` of `text`, or slightly fewer to avoid splitting a UTF-8 character.
std::string truncated(std::string_view text, std::size_t max_bytes);

/// Returns the last `max_bytes` of `text`, or slightly fewer to avoid splitting a UTF-8 character.
std::string last_bytes(std::string_view text, std::size_t max_bytes);

/// Change the case of ASCII letters only.
std::string to_lower(std::string_view text);
std::string to_upper(std::string_view text);

/// Returns true if `text` is empty or all whitespace.
bool is_blank(std::string_view text);

/// Returns true if `text` consists of one or more decimal digits.
bool is_digits(std::string_view text);

/// Returns true if `c` is an ASCII letter, a digit or one of `others`.
constexpr bool is_letter_digit_or(std::string_view others, char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
         others.find(c) != std::string_view::npos;
}

/// Returns a count followed by a regular noun: "1 node", "3 nodes".
std::string plural(std::integral auto count, std::string_view noun) {
  return std::to_string(count).append(" ").append(noun).append(count == 1 ? "" : "s");
}

/// Returns true if `part` is a substring of `text`.
inline bool contains(std::string_view text, std::string_view part) {
  return text.find(part) != std::string_view::npos;
}

/// Returns true if `text` contains one of the lowercase `phrases`, in any case.
bool mentions_any(std::string_view text, std::initializer_list<std::string_view> phrases);

/// Returns true if one of `items` equals `item`.
inline bool contains(const std::vector<std::string>& items, std::string_view item) {
  return std::find(items.begin(), items.end(), item) != items.end();
}

/// Concatenates a range of strings with `separator` between them.
template <typename Range = std::vector<std::string>>
std::string join(const Range& parts, std::string_view separator) {
  std::string text;
  bool first = true;
  for (const auto& part : parts) {
    if (!first) text += separator;
    text += part;
    first = false;
  }
  return text;
}

/// Parses all of `text` as an integer. Returns nullopt if the value does not fit into T or if there
/// is any other character, including whitespace and "+".
template <std::integral T>
std::optional<T> parse_integer(std::string_view text, int base = 10) {
  T value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value, base);
  if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return value;
}

/// Like parse_integer(), but ignores whatever follows the digits: "12.4" gives 12.
template <std::integral T>
std::optional<T> parse_leading_integer(std::string_view text, int base = 10) {
  T value = 0;
  const auto result = std::from_chars(text.data(), text.data() + text.size(), value, base);
  if (result.ec != std::errc{}) return std::nullopt;
  return value;
}

/// Like parse_integer(), but stores into `value`. On failure, returns false and leaves it alone.
template <std::integral T>
bool parse_integer_into(std::string_view text, T& value) {
  const auto parsed = parse_integer<T>(text);
  if (parsed) value = *parsed;
  return parsed.has_value();
}

}  // namespace skep
