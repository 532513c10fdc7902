#include "coordinator/import/live/server_facts.h"

#include <fmt/format.h>

#include <string_view>

#include "common/strings.h"
#include "coordinator/import/live/member.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::coordinator::live_import {
namespace {

// The status Ssl_cipher replaces the system variable of that name.
constexpr const char* kSettingsQuery =
    "SHOW GLOBAL VARIABLES; SHOW SESSION STATUS WHERE Variable_name IN"
    " ('Ssl_cipher', 'Slaves_running'); SHOW GRANTS";

constexpr std::string_view kContentsQuery = R"(
SELECT 'database', SCHEMA_NAME, DEFAULT_COLLATION_NAME, '', '', 0
  FROM information_schema.SCHEMATA WHERE {0};
SELECT 'table', TABLE_SCHEMA, TABLE_NAME, TABLE_TYPE, ENGINE, DATA_LENGTH + INDEX_LENGTH
  FROM information_schema.TABLES WHERE {1};
SELECT 'encrypted', TABLE_SCHEMA, TABLE_NAME, '', '', 0 FROM information_schema.TABLES
  WHERE {1} AND UPPER(CREATE_OPTIONS) LIKE '%ENCRYPTED%YES%';
SELECT 'temporal', TABLE_SCHEMA, TABLE_NAME, '', '', 0 FROM information_schema.COLUMNS
  WHERE {1} AND COLUMN_TYPE LIKE '%mariadb-5.3%';
)";

// Only MySQL 8 has the column EXPRESSION, so a functional index is recognized by its lack of a
// name.
constexpr std::string_view kMysqlContentsQuery = R"(
SELECT 'json', TABLE_SCHEMA, TABLE_NAME, COLUMN_NAME, IS_NULLABLE, IFNULL(GENERATION_EXPRESSION, '')
  FROM information_schema.COLUMNS WHERE {0} AND DATA_TYPE = 'json';
SELECT 'invisible', TABLE_SCHEMA, TABLE_NAME, COLUMN_NAME, '', 0
  FROM information_schema.COLUMNS WHERE {0} AND EXTRA LIKE '%INVISIBLE%';
SELECT DISTINCT 'functional', TABLE_SCHEMA, TABLE_NAME, INDEX_NAME, '', 0
  FROM information_schema.STATISTICS WHERE {0} AND COLUMN_NAME IS NULL;
SELECT 'login', user, host, plugin, '', 0 FROM mysql.user
  WHERE CONCAT(user, '@', host) = CURRENT_USER();
)";

void add_global_privileges(const std::string& grant, ServerFacts& facts) {
  if (!contains(grant, " ON *.* TO ")) return;
  for (const std::string& name : split(text_between(grant, "GRANT ", " ON "), ','))
    facts.privileges.insert(trim(name));
}

void add_object(const SqlRow& row, ServerFacts& facts) {
  const std::string& kind = row[0];
  const protocol::TableName name{row[1], row[2]};
  if (kind == "database") facts.databases[row[1]] = row[2];
  if (kind == "temporal") facts.old_temporal.insert(name);
  if (kind == "encrypted") facts.encrypted.insert(name);
  if (kind == "json") facts.json_columns.push_back({name, row[3], row[4] == "NO", !row[5].empty()});
  if (kind == "invisible") facts.invisible_columns.push_back({name, row[3]});
  if (kind == "functional") facts.functional_indexes.push_back({name, row[3]});
  if (kind == "login") facts.login = {quote_string(row[1]) + "@" + quote_string(row[2]), row[3]};
  if (kind != "table") return;
  facts.occupied.insert(row[1]);
  facts.size.count += parse_integer<std::uint64_t>(row[5]).value_or(0);
  if (row[3] == "SYSTEM VERSIONED") facts.versioned.insert(name);
  if (row[3] != "VIEW" && row[4] != "InnoDB") facts.not_innodb.insert(name);
}

/// MySQL lacks the status variable.
Result<void> count_replica_connections(SqlSession& session, ServerFacts& facts) {
  const bool is_old = protocol::is_older_series(facts.series(), "8.1");
  ASSIGN_OR_RETURN(const auto rows,
                   session.query(is_old ? "SHOW SLAVE STATUS" : "SHOW REPLICA STATUS"));
  facts.variables["slaves_running"] = std::to_string(rows.size());
  return {};
}

}  // namespace

std::string ServerFacts::operator[](const std::string& name) const {
  const auto found = variables.find(name);
  return found == variables.end() ? "" : found->second;
}

std::string ServerFacts::series() const {
  return protocol::series_of_version((*this)["version"]);
}

std::string is_imported_database(std::string_view column) {
  return fmt::format(
      "BINARY {0} NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')"
      " AND {0} NOT LIKE '#mysql50#%'",
      column);
}

const char* show_binlog_status(const ServerFacts& facts) {
  const bool is_renamed = facts.is_mysql() && !protocol::is_older_series(facts.series(), "8.2");
  return is_renamed ? "SHOW BINARY LOG STATUS" : "SHOW MASTER STATUS";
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
  const std::string in_tables = is_imported_database("TABLE_SCHEMA");
  std::string sql = fmt::format(kContentsQuery, is_imported_database("SCHEMA_NAME"), in_tables);
  if (facts.is_mysql()) sql += fmt::format(kMysqlContentsQuery, in_tables);
  ASSIGN_OR_RETURN(const auto rows, session.query(sql, kLongTimeout));
  for (const SqlRow& row : rows) {
    if (row.size() == 6) add_object(row, facts);
  }
  ASSIGN_OR_RETURN(const auto logs, session.query(show_binlog_status(facts)));
  for (const SqlRow& row : logs) {
    // File, Position, Binlog_Do_DB, Binlog_Ignore_DB.
    facts.filters_binlog = row.size() >= 4 && (!row[2].empty() || !row[3].empty());
  }
  return facts.is_mysql() ? count_replica_connections(session, facts) : Result<void>{};
}

}  // namespace skep::coordinator::live_import
