#include "coordinator/import/live/rows.h"

#include <fmt/format.h>

#include <vector>

#include "common/strings.h"

namespace skep::coordinator::live_import {

std::string select_rows_sql(const protocol::TableName& name, const protocol::Table& table) {
  std::vector<std::string> fields;
  for (const auto& column : table.columns) {
    const std::string value = quote_identifier(column.name);
    fields.push_back(value + " <=> NULL");
    fields.push_back(column.type == "float" ? value + " * 1e0" : value);
  }
  return fmt::format("SELECT {} FROM {};\n", join(fields, ", "), protocol::base_table_sql(name));
}

std::string insert_prefix(const protocol::TableName& name, const protocol::Table& table) {
  std::vector<std::string> names;
  names.reserve(table.columns.size());
  for (const auto& column : table.columns) names.push_back(quote_identifier(column.name));
  return fmt::format("INSERT INTO {} ({}) VALUES ", protocol::qualified_name(name),
                     join(names, ", "));
}

Result<std::string> row_literal(const protocol::Table& table, const SqlRow& row) {
  if (row.size() != 2 * table.columns.size())
    return Error{Code::Corrupt, "the source sent a malformed row"};
  std::string literal = "(";
  for (std::size_t i = 0; i < table.columns.size(); ++i) {
    const std::string& type = table.columns[i].type;
    // These types arrive as text, but would read a binary string as their internal form.
    const char* introducer = type == "uuid" || type.starts_with("inet") ? "" : "_binary";
    if (i > 0) literal += ',';
    literal += row[2 * i] == "1" ? "NULL" : introducer + quote_string(row[2 * i + 1]);
  }
  return literal + ")";
}

}  // namespace skep::coordinator::live_import
