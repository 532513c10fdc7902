#include "agent/workload/redact.h"

#include <algorithm>
#include <cstddef>

#include "common/strings.h"

namespace skep::agent::workload {
namespace {

constexpr std::size_t kUnknownLength = std::string_view::npos;

struct Token {
  std::size_t length = 0;
  std::string_view replacement{};  // Empty if the token is kept.
};

bool is_space_or_control(char c) {
  return static_cast<unsigned char>(c) <= ' ' || c == '\x7f';
}

bool is_digit(char c) {
  return c >= '0' && c <= '9';
}

bool is_identifier_byte(char c) {
  return is_digit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || c == '$' ||
         static_cast<unsigned char>(c) >= 0x80;
}

std::size_t prefix_length(std::string_view sql, bool (*matches)(char)) {
  return static_cast<std::size_t>(std::ranges::find_if_not(sql, matches) - sql.begin());
}

/// Returns the length of the string or quoted identifier with which `sql` starts.
std::size_t quoted_length(std::string_view sql) {
  const char quote = sql.front();
  for (std::size_t i = 1; i < sql.size(); ++i) {
    const bool before_quote = sql.substr(i + 1).starts_with(quote);
    if (sql[i] == quote && !before_quote) return i + 1;
    const bool backslash = sql[i] == '\\' && quote != '`';
    if (backslash && before_quote) break;  // With NO_BACKSLASH_ESCAPES, the string ends here.
    if (backslash || sql[i] == quote) ++i;
  }
  return kUnknownLength;
}

std::size_t block_comment_length(std::string_view sql) {
  const std::size_t end = sql.find("*/", 2);
  if (end == std::string_view::npos) return kUnknownLength;
  // If the server executes the comment, that "*/" may belong to a string or to another comment.
  const bool executable = sql.starts_with("/*!") || sql.starts_with("/*M!");
  return executable && sql.find_first_of("'\"`#-/", 2) < end ? kUnknownLength : end + 2;
}

Token next_token(std::string_view sql) {
  const char first = sql.front();
  if (first == '\'' || first == '"') return {quoted_length(sql), "?"};
  if (first == '`') return {quoted_length(sql)};
  if (first == '[') return {kUnknownLength};  // It quotes identifiers with sql_mode=MSSQL.
  if (sql.starts_with("/*")) return {block_comment_length(sql), " "};
  if (first == '#' || (sql.starts_with("--") && sql.size() > 2 && is_space_or_control(sql[2])))
    return {std::min(sql.find('\n'), sql.size()), " "};
  if (is_space_or_control(first)) return {1, " "};
  if (is_digit(first))
    return {prefix_length(sql, [](char c) { return is_identifier_byte(c) || c == '.'; }), "?"};
  return {std::max<std::size_t>(prefix_length(sql, is_identifier_byte), 1)};
}

}  // namespace

std::string redact_statement(std::string_view sql) {
  std::string text;
  while (!sql.empty()) {
    const Token token = next_token(sql);
    if (token.length == kUnknownLength) return trim(text + "...");
    if (token.replacement != " " || !text.ends_with(' '))
      text += token.replacement.empty() ? sql.substr(0, token.length) : token.replacement;
    sql.remove_prefix(token.length);
  }
  return trim(text);
}

}  // namespace skep::agent::workload
