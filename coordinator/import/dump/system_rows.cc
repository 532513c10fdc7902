#include "coordinator/import/dump/system_rows.h"

#include <optional>

#include "common/strings.h"
#include "coordinator/import/dump/definitions.h"

namespace skep::coordinator::dump {
namespace {

constexpr std::size_t kMaxRowsPerSystemTable = 200'000;

std::string decode_hex(std::string_view digits) {
  std::string bytes;
  for (std::size_t i = 0; i + 1 < digits.size(); i += 2)
    bytes += static_cast<char>(parse_integer<int>(digits.substr(i, 2), 16).value_or(0));
  return bytes;
}

/// Returns the value of the tokens in [begin, end), or nullopt if they are not a literal.
std::optional<std::string> literal_value(const Tokens& tokens, std::size_t begin, std::size_t end) {
  begin = tokens.skip(begin, {"_BINARY"});
  const Token& first = tokens[begin];
  if (begin + 1 == end) {
    if (first.keyword.empty()) return first.value;
    if (first.keyword == "NULL") return "";
    if (first.keyword.starts_with("0X")) return decode_hex(first.value.substr(2));
  }
  std::string number;
  for (std::size_t i = begin; i < end; ++i) number += tokens[i].value;
  if (number.find_first_not_of("-.0123456789") != std::string::npos) return std::nullopt;
  return number;
}

}  // namespace

std::string SystemRow::operator[](const std::string& column) const {
  const auto found = values.find(column);
  return found == values.end() ? "" : found->second;
}

bool SystemRows::is_collected(const std::string& table) {
  return table.ends_with("_priv") || table == "user" || table == "db" || table == "roles_mapping" ||
         table == "proc";
}

void SystemRows::on_create(const std::string& table, const Tokens& tokens, std::size_t body) {
  columns_[table] = column_names(tokens, body);
}

Result<void> SystemRows::on_insert(const std::string& table, const Tokens& tokens,
                                   std::size_t body) {
  const auto columns = tokens.is(body, {"("}) ? column_names(tokens, body) : columns_[table];
  const Error unreadable{Code::Invalid,
                         "the rows cannot be converted: they need literal values, "
                         "and column names or a CREATE TABLE statement"};
  std::size_t next = tokens.find(body, {"VALUES"});
  if (next == tokens.size()) return unreadable;
  while (tokens.is(next, {"VALUES", ","}) && tokens.is(++next, {"("})) {
    if (rows_[table].size() == kMaxRowsPerSystemTable) return Error{Code::Invalid, "too many rows"};
    SystemRow& row = rows_[table].emplace_back();
    for (const std::string& column : columns) {
      const std::size_t begin = next + 1;
      next = tokens.end_of_item(begin);
      const auto value = literal_value(tokens, begin, next);
      if (!value) return unreadable;
      row.values[column] = *value;
      if (!tokens.is(next, {","})) break;
    }
    if (!tokens.is(next++, {")"})) return unreadable;
  }
  if (next != tokens.size()) return unreadable;
  return {};
}

std::span<const SystemRow> SystemRows::of(const std::string& table) const {
  const auto found = rows_.find(table);
  return found == rows_.end() ? std::span<const SystemRow>{} : found->second;
}

}  // namespace skep::coordinator::dump
