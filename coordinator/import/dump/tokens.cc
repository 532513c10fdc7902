#include "coordinator/import/dump/tokens.h"

#include <algorithm>
#include <cctype>
#include <utility>

#include "common/strings.h"

namespace skep::coordinator::dump {
namespace {

bool is_name_character(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return byte >= 0x80 || std::isalnum(byte) != 0 || c == '_' || c == '$';
}

/// Returns the length of the whitespace or comment syntax at the start of `text`, or 0.
/// `in_comment` tracks whether an executable comment is open.
std::size_t ignored_prefix(std::string_view text, const Dialect& dialect, bool& in_comment) {
  if (is_space(text.front())) return 1;
  if (starts_line_comment(text)) return std::min(text.find('\n'), text.size());
  if (text.starts_with("*/") && std::exchange(in_comment, false)) return 2;
  if (!text.starts_with("/*")) return 0;
  if (const std::size_t prefix = dialect.executable_comment_prefix(text)) {
    in_comment = true;
    return prefix;
  }
  return std::min(OpenComment(text).find_end(text.substr(2)), text.size() - 2) + 2;
}

std::string unescape(std::string_view text, char quote, const Dialect& dialect) {
  constexpr std::string_view kCodes = "0bnrtZ";
  constexpr std::string_view kCharacters{"\0\b\n\r\t\x1a", kCodes.size()};
  const bool escapes = dialect.has_escapes(quote);
  std::string value;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '\\' || !escapes || i + 1 == text.size()) {
      value += text[i];
      if (text[i] == (quote == '[' ? ']' : quote)) {
        ++i;
      } else if (dialect.character_length(text.substr(i)) == 2) {
        value += text[++i];
      }
      continue;
    }
    const char code = text[++i];
    if (code == '%' || code == '_') value += '\\';
    const std::size_t known = kCodes.find(code);
    value += known == std::string_view::npos ? code : kCharacters[known];
  }
  return value;
}

Token read_token(std::string_view text, std::size_t begin, const Dialect& dialect) {
  const char first = text[begin];
  if (dialect.is_quote(first)) {
    std::string_view body = text.substr(begin + 1);
    body = body.substr(0, dialect.find_closing_quote(body, first));
    return {.value = unescape(body, first, dialect),
            .begin = begin,
            .end = std::min(begin + body.size() + 2, text.size()),
            .quote = first};
  }
  std::size_t end = begin;
  while (end < text.size() && is_name_character(text[end]))
    end += dialect.character_length(text.substr(end));
  end = std::max(end, begin + 1);
  const std::string_view value = text.substr(begin, end - begin);
  return {.value = std::string(value), .keyword = to_upper(value), .begin = begin, .end = end};
}

}  // namespace

Tokens::Tokens(std::string_view text, std::size_t limit, const Dialect& dialect)
    : text_(text), dialect_(dialect) {
  int depth = 0;
  bool in_comment = false;
  for (std::size_t offset = 0; offset < text.size() && size() < limit;) {
    if (const std::size_t ignored = ignored_prefix(text.substr(offset), dialect, in_comment)) {
      offset += ignored;
      continue;
    }
    Token& token = tokens_.emplace_back(read_token(text, offset, dialect));
    if (token.keyword == ")") --depth;
    token.depth = depth;
    token.in_comment = in_comment;
    if (token.keyword == "(") ++depth;
    offset = token.end;
  }
}

const Token& Tokens::operator[](std::size_t index) const {
  static const Token none;
  return index < size() ? tokens_[index] : none;
}

bool Tokens::is(std::size_t index, std::initializer_list<std::string_view> keywords) const {
  return std::ranges::find(keywords, (*this)[index].keyword) != keywords.end();
}

std::size_t Tokens::find(std::size_t start,
                         std::initializer_list<std::string_view> keywords) const {
  while (start < size() && !is(start, keywords)) ++start;
  return std::min(start, size());
}

std::size_t Tokens::skip(std::size_t start,
                         std::initializer_list<std::string_view> keywords) const {
  while (is(start, keywords)) ++start;
  return std::min(start, size());
}

std::size_t Tokens::end_of_item(std::size_t start) const {
  const int depth = (*this)[start].depth;
  for (std::size_t i = start; i < size(); ++i) {
    if (tokens_[i].depth < depth || (tokens_[i].depth == depth && is(i, {","}))) return i;
  }
  return size();
}

void Tokens::replace(std::size_t first, std::size_t last, std::string replacement) {
  for (std::size_t i = first; i <= last && i < size(); ++i)
    replacements_[i] = std::exchange(replacement, {});
}

std::string Tokens::text() const {
  return text_after(0);
}

std::string Tokens::text_from(std::size_t first) const {
  if (first >= size()) return "";
  return (tokens_[first].in_comment ? "/*! " : "") + text_after(tokens_[first].begin);
}

std::string_view Tokens::spelling(std::size_t index) const {
  const Token& token = (*this)[index];
  return text_.substr(token.begin, token.end - token.begin);
}

std::string Tokens::text_after(std::size_t offset) const {
  std::string result;
  std::size_t copied = offset;
  for (const auto& [index, replacement] : replacements_) {
    if (tokens_[index].begin < offset) continue;
    result.append(text_.substr(copied, tokens_[index].begin - copied)).append(replacement);
    copied = tokens_[index].end;
  }
  return result.append(text_.substr(copied));
}

}  // namespace skep::coordinator::dump
