#include "coordinator/import/live/sequences.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>

#include "common/strings.h"
#include "coordinator/import/dump/target.h"
#include "coordinator/import/sessions.h"

namespace skep::coordinator::live_import {
namespace {

constexpr const char* kSelectSequenceOptions = R"(
SELECT CONCAT_WS(' ', 'MINVALUE', minimum_value, 'MAXVALUE', maximum_value, 'START', start_value,
  'INCREMENT', increment, IF(cycle_option, 'CYCLE', 'NOCYCLE'), 'RESTART', next_not_cached_value)
FROM )";

}  // namespace

Result<std::vector<protocol::TableName>> list_sequences(SqlSession& source) {
  ASSIGN_OR_RETURN(const auto rows,
                   source.query("SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.TABLES"
                                " WHERE TABLE_TYPE = 'SEQUENCE'",
                                kLongTimeout));
  std::vector<protocol::TableName> names;
  for (const SqlRow& row : rows) {
    if (!dump::is_system_schema(row.front())) names.push_back({row.front(), row.back()});
  }
  return names;
}

Result<void> copy_sequences(SqlSession& source, const Member& member) {
  ASSIGN_OR_RETURN(const auto names, list_sequences(source));
  if (names.empty()) return {};
  std::string sql;
  std::set<std::string> databases;
  for (const auto& name : names) {
    ASSIGN_OR_RETURN(const auto options,
                     source.query_value(kSelectSequenceOptions + protocol::base_table_sql(name)));
    // An application can replace its sequence with a table that has text in these columns.
    if (!std::ranges::all_of(options, [](char c) { return is_letter_digit_or(" -", c); }))
      return Error{Code::Corrupt, to_string(name) + " is no longer a sequence on the source"};
    databases.insert(name.database);
    sql +=
        fmt::format("CREATE SEQUENCE IF NOT EXISTS {0} NOCACHE; ALTER SEQUENCE {0} {1} NOCACHE;\n",
                    protocol::qualified_name(name), options);
  }
  ASSIGN_OR_RETURN(const auto session,
                   member.connect_as(grants_on(databases, "CREATE, ALTER, SELECT, INSERT")));
  const auto copied = session->query(sql, kLongTimeout);
  return copied ? Result<void>{} : copied.error();
}

}  // namespace skep::coordinator::live_import
