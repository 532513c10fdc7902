#include "coordinator/import/live/server_facts.h"

#include <fmt/format.h>

#include <string_view>

#include "common/strings.h"
#include "coordinator/import/live/member.h"

namespace skep::coordinator::live_import {
namespace {

// The status Ssl_cipher replaces the system variable of that name.
constexpr const char* kSettingsQuery =
    "SHOW GLOBAL VARIABLES; SHOW SESSION STATUS WHERE Variable_name IN"
    " ('Ssl_cipher', 'Slaves_running'); SHOW GRANTS";

constexpr std::string_view kIsImported =
    "NOT RLIKE '^(mysql|sys|information_schema|performance_schema|#mysql50#.*)$'";

constexpr std::string_view kContentsQuery = R"(
SELECT 'database', SCHEMA_NAME, DEFAULT_COLLATION_NAME, '', '', 0
  FROM information_schema.SCHEMATA WHERE BINARY SCHEMA_NAME {0};
SELECT 'table', TABLE_SCHEMA, TABLE_NAME, TABLE_TYPE, ENGINE, DATA_LENGTH + INDEX_LENGTH
  FROM information_schema.TABLES WHERE BINARY TABLE_SCHEMA {0};
SELECT 'temporal', TABLE_SCHEMA, TABLE_NAME, '', '', 0 FROM information_schema.COLUMNS
  WHERE BINARY TABLE_SCHEMA {0} AND COLUMN_TYPE LIKE '%mariadb-5.3%';
SHOW MASTER STATUS)";

void add_global_privileges(const std::string& grant, ServerFacts& facts) {
  if (!contains(grant, " ON *.* TO ")) return;
  for (const std::string& name : split(text_between(grant, "GRANT ", " ON "), ','))
    facts.privileges.insert(trim(name));
}

void add_object(const SqlRow& row, ServerFacts& facts) {
  const std::string name = row[1] + "." + row[2];
  if (row[0] == "database") facts.databases[row[1]] = row[2];
  if (row[0] == "temporal") facts.old_temporal.insert(name);
  if (row[0] != "table") return;
  facts.occupied.insert(row[1]);
  facts.size.count += parse_integer<std::uint64_t>(row[5]).value_or(0);
  if (row[3] == "SYSTEM VERSIONED") facts.versioned.insert(name);
  if (row[3] != "VIEW" && row[4] != "InnoDB") facts.not_innodb.insert(name);
}

}  // namespace

std::string ServerFacts::operator[](const std::string& name) const {
  const auto found = variables.find(name);
  return found == variables.end() ? "" : found->second;
}

Result<ServerFacts> read_settings(SqlSession& session) {
  ASSIGN_OR_RETURN(const auto rows, session.query(kSettingsQuery));
  ServerFacts facts;
  for (const SqlRow& row : rows) {
    if (row.size() == 1) add_global_privileges(row[0], facts);
    if (row.size() == 2) facts.variables[to_lower(row[0])] = row[1];
  }
  return facts;
}

Result<void> read_contents(SqlSession& session, ServerFacts& facts) {
  ASSIGN_OR_RETURN(const auto rows,
                   session.query(fmt::format(kContentsQuery, kIsImported), kLongTimeout));
  for (const SqlRow& row : rows) {
    if (row.size() == 6) {
      add_object(row, facts);
    } else if (row.size() >= 4) {  // File, Position, Binlog_Do_DB, Binlog_Ignore_DB.
      facts.filters_binlog = !row[2].empty() || !row[3].empty();
    }
  }
  return {};
}

}  // namespace skep::coordinator::live_import
