#include "coordinator/cli/commands/live_import/sequences.h"

#include <fmt/format.h>

#include <string>

#include "coordinator/cli/commands/live_import/rows.h"

namespace skep::coordinator::live_import {
namespace {

constexpr const char* kSelectSequenceOptions = R"(
SELECT CONCAT_WS(' ', 'MINVALUE', minimum_value, 'MAXVALUE', maximum_value, 'START', start_value,
  'INCREMENT', increment, IF(cycle_option, 'CYCLE', 'NOCYCLE'), 'RESTART', next_not_cached_value)
FROM )";

}  // namespace

Result<std::vector<verify_data::TableName>> list_sequences(SqlSession& source) {
  const auto rows = source.query(
      "SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.TABLES"
      " WHERE TABLE_TYPE = 'SEQUENCE' AND TABLE_SCHEMA <> 'mysql'",
      kLongTimeout);
  if (!rows) return rows.error();
  std::vector<verify_data::TableName> names;
  for (const SqlRow& row : *rows) names.push_back({row.front(), row.back()});
  return names;
}

Result<void> copy_sequences(SqlSession& source, const Member& member) {
  const auto names = list_sequences(source);
  if (!names) return names.error();
  if (names->empty()) return {};
  std::string sql;
  for (const auto& name : *names) {
    const auto options = source.query_value(kSelectSequenceOptions + quote_table(name));
    if (!options) return options.error();
    sql +=
        fmt::format("CREATE SEQUENCE IF NOT EXISTS {0} NOCACHE; ALTER SEQUENCE {0} {1} NOCACHE;\n",
                    quote_table(name), *options);
  }
  return member.execute(sql, kLongTimeout);
}

}  // namespace skep::coordinator::live_import
