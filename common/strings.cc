#include "common/strings.h"

namespace skep {
namespace {

/// A UTF-8 character has at most this many bytes after its first.
constexpr int kMaxContinuationBytes = 3;

bool is_continuation_byte(std::string_view text, std::size_t index) {
  return index < text.size() && (static_cast<unsigned char>(text[index]) & 0xc0U) == 0x80U;
}

bool is_whitespace(char c) {
  return c == ' ' || c == '\t' || c == '\r' || c == '\n';
}

}  // namespace

std::vector<std::string> split(std::string_view text, char separator) {
  std::vector<std::string> parts;
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t end = std::min(text.find(separator, begin), text.size());
    parts.emplace_back(text.substr(begin, end - begin));
    begin = end + 1;
  }
  return parts;
}

std::vector<std::string> split_lines(std::string_view text) {
  return split(text, '\n');
}

std::vector<std::string> split_crlf_lines(std::string_view text) {
  std::vector<std::string> lines = split_lines(text);
  for (std::string& line : lines) {
    if (line.ends_with('\r')) line.pop_back();
  }
  return lines;
}

std::vector<std::string> split_fields(std::string_view text) {
  std::vector<std::string> fields;
  for (auto end = text.begin();;) {
    const auto begin = std::find_if_not(end, text.end(), is_whitespace);
    if (begin == text.end()) return fields;
    end = std::find_if(begin, text.end(), is_whitespace);
    fields.emplace_back(begin, end);
  }
}

std::string first_line(std::string_view text) {
  return std::string(text.substr(0, text.find('\n')));
}

std::string text_between(std::string_view text, std::string_view open, std::string_view close) {
  const std::size_t begin = text.find(open);
  if (begin == std::string_view::npos) return "";
  text.remove_prefix(begin + open.size());
  return std::string(text.substr(0, text.find(close)));
}

std::string trim(std::string_view text, std::string_view characters) {
  const std::size_t first = text.find_first_not_of(characters);
  if (first == std::string_view::npos) return "";
  return std::string(text.substr(first, text.find_last_not_of(characters) - first + 1));
}

std::string trim_right(std::string_view text) {
  while (!text.empty() && is_whitespace(text.back())) text.remove_suffix(1);
  return std::string(text);
}

std::string without_quotes(std::string_view text) {
  const bool quoted = text.size() >= 2 && text.front() == text.back() &&
                      (text.front() == '"' || text.front() == '\'');
  return std::string(quoted ? text.substr(1, text.size() - 2) : text);
}

std::string truncated(std::string_view text, std::size_t max_bytes) {
  std::size_t end = max_bytes;
  for (int i = 0; i < kMaxContinuationBytes && end > 0 && is_continuation_byte(text, end); ++i) {
    --end;
  }
  return std::string(text.substr(0, end));
}

std::string last_bytes(std::string_view text, std::size_t max_bytes) {
  if (text.size() <= max_bytes) return std::string(text);
  std::size_t begin = text.size() - max_bytes;
  for (int i = 0; i < kMaxContinuationBytes && is_continuation_byte(text, begin); ++i) ++begin;
  return std::string(text.substr(begin));
}

std::string to_lower(std::string_view text) {
  std::string result(text);
  for (char& c : result) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  return result;
}

std::string to_upper(std::string_view text) {
  std::string result(text);
  for (char& c : result) {
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
  }
  return result;
}

bool mentions_any(std::string_view text, std::initializer_list<std::string_view> phrases) {
  const std::string lower = to_lower(text);
  return std::ranges::any_of(phrases, [&](auto phrase) { return contains(lower, phrase); });
}

bool is_blank(std::string_view text) {
  return std::ranges::all_of(text, is_whitespace);
}

bool is_digits(std::string_view text) {
  return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
}

}  // namespace skep
