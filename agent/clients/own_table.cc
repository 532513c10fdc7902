#include "agent/clients/own_table.h"

#include <fmt/format.h>

#include "common/strings.h"

namespace skep::agent {
namespace {

/// One statement, so that its metadata lock keeps the table from becoming a view while
/// information_schema opens it.
constexpr std::string_view kHasDefinition = R"sql(
SELECT NOT EXISTS (SELECT 1 FROM {table} WHERE 0)
  AND EXISTS (SELECT 1 FROM information_schema.TABLES WHERE {is_table}
    AND TABLE_TYPE = 'BASE TABLE' AND ENGINE = 'InnoDB'
    AND CREATE_OPTIONS NOT LIKE '%partitioned%' AND IFNULL(AUTO_INCREMENT, 0) < 1 << 62)
  AND (SELECT COUNT(*) = {column_count} AND MIN(ORDINAL_POSITION = FIND_IN_SET(CONCAT_WS(' ',
      COLUMN_NAME, COLUMN_TYPE, NULLIF(COLLATION_NAME, 'ascii_bin'), NULLIF(IS_NULLABLE, 'NO'),
      NULLIF(EXTRA, '')), '{columns}'))
    FROM information_schema.COLUMNS WHERE {is_table})
  AND (SELECT COUNT(*) = {key_count} AND MIN(INDEX_NAME = 'PRIMARY' AND SUB_PART IS NULL
      AND SEQ_IN_INDEX = FIND_IN_SET(COLUMN_NAME, '{key}'))
    FROM information_schema.STATISTICS WHERE {is_table})
  AND (SELECT COUNT(*) = 1 FROM information_schema.TABLE_CONSTRAINTS WHERE {is_table})
  AND NOT EXISTS (SELECT 1 FROM information_schema.TRIGGERS
    WHERE EVENT_OBJECT_SCHEMA = 'skep' AND EVENT_OBJECT_TABLE = '{name}'))sql";

/// The errors that a table's definition or files cause. Others, such as a lock timeout, say nothing
/// about the table. Source: MariaDB manual, "MariaDB Error Code Reference".
constexpr std::string_view kDamageErrors =
    "1017, 1033, 1712, 1814, 1877, 1932,"  // Its files are missing or corrupt.
    " 1049, 1146, 1176,"                   // It is missing, a view, or has no primary key.
    " 1168, 1286";                         // Its engine cannot open it.

std::vector<std::string> list_items(std::string_view list) {
  std::vector<std::string> items = split(list, ',');
  for (std::string& item : items) item = trim(item);
  return items;
}

std::string unless_intact(const OwnTable& table, const std::string& statements) {
  using namespace fmt::literals;
  const std::vector<std::string> columns = list_items(table.columns);
  const std::vector<std::string> key = list_items(table.key);
  const std::string has_definition = fmt::format(
      kHasDefinition, "name"_a = table.name, "table"_a = base_table(table.name),
      "is_table"_a = fmt::format("TABLE_SCHEMA = 'skep' AND TABLE_NAME = '{}'", table.name),
      "columns"_a = join(columns, ","), "column_count"_a = columns.size(), "key"_a = join(key, ","),
      "key_count"_a = key.size());
  const std::string has_valid_rows = fmt::format(
      "SELECT COUNT(*) <= {} AND COUNT(*) = COUNT(NULLIF(valid, FALSE))"
      " FROM (SELECT {} AS valid FROM {} LIMIT {}) AS checked",
      table.max_rows, table.valid_row, base_table(table.name), table.max_rows + 1);
  // The rows come second, because reading a generated column can take any time.
  return fmt::format(
      "BEGIN NOT ATOMIC DECLARE intact BOOL DEFAULT FALSE;"
      " BEGIN DECLARE EXIT HANDLER FOR {} SET intact = FALSE;"
      " SET intact = ({}); IF intact THEN SET intact = ({}); END IF; END;"
      " IF intact IS NOT TRUE THEN {}; END IF; END",
      kDamageErrors, has_definition, has_valid_rows, statements);
}

}  // namespace

std::string check_table(const OwnTable& table) {
  return unless_intact(table, fmt::format("SIGNAL SQLSTATE '42S02' SET MYSQL_ERRNO = 1146,"
                                          " MESSAGE_TEXT = 'skep.{} is missing or was changed'",
                                          table.name));
}

std::vector<std::string> repair_table(const OwnTable& table) {
  // Galera does not order DROP VIEW against writes to a table of that name, so the two can deadlock
  // the cluster ("MDL BF-BF conflict", seen with 11.8). Another agent may have replaced the view by
  // now, so it is first moved to a name that nobody writes to.
  // With STRICT_REPLICATION, a table of another engine can be converted, but not dropped.
  const std::string replace = fmt::format(
      "IF (SELECT TABLE_TYPE = 'VIEW' FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'skep'"
      " AND TABLE_NAME = '{0}') THEN"
      " DROP VIEW IF EXISTS skep.{0}_old; DROP TABLE IF EXISTS skep.{0}_old;"
      " RENAME TABLE IF EXISTS skep.{0} TO skep.{0}_old;"
      " DROP VIEW IF EXISTS skep.{0}_old; DROP TABLE IF EXISTS skep.{0}_old; END IF;"
      " IF (SELECT ENGINE <> 'InnoDB' FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'skep'"
      " AND TABLE_NAME = '{0}') THEN ALTER TABLE skep.{0} ENGINE=InnoDB; END IF;"
      " DROP TABLE IF EXISTS skep.{0};"
      " CREATE TABLE IF NOT EXISTS skep.{0} ({1} NOT NULL, PRIMARY KEY ({2}))"
      " ENGINE=InnoDB CHARSET=ascii COLLATE=ascii_bin",
      table.name, join(list_items(table.columns), " NOT NULL, "), table.key);
  // DDL that times out here, but succeeds on the other members, would get this one expelled.
  return {
      "SET SESSION wsrep_on = ON, wsrep_osu_method = 'TOI', foreign_key_checks = 0,"
      " max_statement_time = 0, lock_wait_timeout = 86400, innodb_lock_wait_timeout = 86400",
      "CREATE DATABASE IF NOT EXISTS skep", unless_intact(table, replace)};
}

std::string base_table(std::string_view name) {
  return fmt::format("skep.{} USE INDEX (PRIMARY)", name);
}

std::string into_base_table(std::string_view name, std::string_view values) {
  return fmt::format("INTO skep.{} SELECT {} FROM DUAL WHERE NOT EXISTS (SELECT 1 FROM {} WHERE 0)",
                     name, values, base_table(name));
}

}  // namespace skep::agent
