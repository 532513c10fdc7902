#include "coordinator/import/dump/dialect.h"

#include <algorithm>

#include "common/strings.h"

namespace skep::coordinator::dump {
namespace {

bool is_between(char c, int low, int high) {
  const int byte = static_cast<unsigned char>(c);
  return byte >= low && byte <= high;
}

}  // namespace

bool starts_line_comment(std::string_view text) {
  if (text.starts_with('#')) return true;
  return text.starts_with("--") &&
         (text.size() == 2 || is_between(text[2], 0, ' ') || text[2] == '\x7f');
}

Dialect Dialect::of(int version, std::string_view sql_mode, std::string_view character_set) {
  Dialect dialect{.version = version};
  const std::vector<std::string> with_ansi_quotes{"ANSI_QUOTES", "ANSI",   "DB2",       "MAXDB",
                                                  "MSSQL",       "ORACLE", "POSTGRESQL"};
  for (const std::string& mode : split(to_upper(sql_mode), ',')) {
    if (mode == "NO_BACKSLASH_ESCAPES") dialect.backslash_escapes = false;
    if (mode == "MSSQL") dialect.brackets = true;
    if (contains(with_ansi_quotes, mode)) dialect.ansi_quotes = true;
  }
  const std::string name = to_lower(character_set);
  if (name == "big5") dialect.encoding = Encoding::Big5;
  if (name == "gbk") dialect.encoding = Encoding::Gbk;
  if (name == "sjis" || name == "cp932") dialect.encoding = Encoding::ShiftJis;
  return dialect;
}

std::size_t Dialect::character_length(std::string_view text) const {
  if (encoding == Encoding::Other || text.size() < 2) return 1;
  const auto is_pair = [&](int first_low, int first_high, int second_low, int second_high) {
    return is_between(text[0], first_low, first_high) &&
           (is_between(text[1], 0x40, 0x7E) || is_between(text[1], second_low, second_high));
  };
  if (encoding == Encoding::Big5) return is_pair(0xA1, 0xF9, 0xA1, 0xFE) ? 2 : 1;
  if (encoding == Encoding::Gbk) return is_pair(0x81, 0xFE, 0x80, 0xFE) ? 2 : 1;
  return is_pair(0x81, 0x9F, 0x80, 0xFC) || is_pair(0xE0, 0xFC, 0x80, 0xFC) ? 2 : 1;
}

std::size_t Dialect::find_closing_quote(std::string_view text, char quote) const {
  const char closing = quote == '[' ? ']' : quote;
  const bool escapes = has_escapes(quote);
  for (std::size_t i = 0; i < text.size();) {
    if (text[i] == closing && !text.substr(i + 1).starts_with(closing)) return i;
    i += text[i] == closing || (escapes && text[i] == '\\') ? 2 : character_length(text.substr(i));
  }
  return std::string_view::npos;
}

std::size_t Dialect::executable_comment_prefix(std::string_view text) const {
  const bool for_mariadb = text.starts_with("/*M!");
  if (!for_mariadb && !text.starts_with("/*!")) return 0;
  // A version has five or six digits. Fewer are part of the statement.
  const std::size_t start = text.find('!') + 1;
  std::string_view digits = text.substr(start, 6);
  digits = digits.substr(0, digits.find_first_not_of("0123456789"));
  if (digits.size() < 5) return start;
  const int required = parse_integer<int>(digits).value_or(0);
  constexpr int kGaleraOnly = 99'997;
  const bool for_newer_mysql =
      !for_mariadb && required >= 50'700 && required <= 99'999 && required != kGaleraOnly;
  return for_newer_mysql || required > version ? 0 : start + digits.size();
}

std::size_t OpenComment::find_end(std::string_view text) {
  for (std::size_t i = 0; i + 1 < text.size(); ++i) {
    const std::string_view pair = text.substr(i, 2);
    if (pair == "*/" && !nested_) return i + 2;
    if (pair == (nested_ ? "*/" : "/*") && nests_) {
      nested_ = !nested_;
      ++i;
    }
  }
  return std::string_view::npos;
}

}  // namespace skep::coordinator::dump
