#include "agent/catalog/queries.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "agent/clients/database.h"
#include "agent/effects/results.h"
#include "common/job_account.h"
#include "common/strings.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::agent::catalog {
namespace {

constexpr Duration kQuickQueryTimeout{10'000};
constexpr Duration kScanTimeout{300'000};
constexpr std::size_t kMaxTableNames = 20;
constexpr std::size_t kMaxVersionBytes = 64;
/// Raise the number when the same schemas get another checksum. Skep 1.0 has no suffix.
constexpr const char* kQueryRevision = "/2";

/// Replaces {0} below. The prefix #mysql50# marks a stray directory, such as lost+found.
constexpr std::string_view kIsUserSchema =
    "NOT RLIKE '^(mysql|sys|information_schema|performance_schema|skep_verify|#mysql50#.*)$'";

constexpr const char* kMarker = R"sql(SELECT @seqno,
  SUM(IF(VARIABLE_NAME RLIKE 'USER|ROLE|GRANT|REVOKE', VARIABLE_VALUE, 0)),
  SUM(IF(VARIABLE_NAME RLIKE 'USER|ROLE|GRANT|REVOKE', 0, VARIABLE_VALUE)),
  EXISTS (SELECT 1 FROM information_schema.PROCESSLIST WHERE LEFT(INFO, 1000) RLIKE
    '(?s)^(?!(/\\* skep \\d+ \\*/)?\\s*(SELECT|INSERT|UPDATE))'
    '.*\\b(CREATE|ALTER|DROP|RENAME)\\b(?! TEMPORARY)'),
  VERSION()
FROM information_schema.GLOBAL_STATUS
WHERE VARIABLE_NAME RLIKE '^COM_(CREATE|ALTER|DROP|RENAME|GRANT|REVOKE)(?!_TEMPORARY)')sql";

// Leaves out what members store differently for the same statement: times, the grantor, random
// salts, privileges that 10.11 lacks (from bit 39), and those that SUPER implied (from bit 30).
constexpr std::string_view kAccounts = R"sql(
SELECT CONCAT('account ', User, IF(Host = '', '', '@'), Host) AS name, CRC32(JSON_ARRAY(
    CAST(IFNULL(JSON_VALUE(Priv, '$.access'), 0) AS UNSIGNED) & ((1 << IF(
      CAST(JSON_VALUE(Priv, '$.access') AS UNSIGNED) & 32768, 30, 39)) - 1),
    JSON_VALUE(Priv, '$.plugin'), JSON_EXTRACT(Priv, '$.auth_or[*].plugin'),
    IF(Priv RLIKE '"(parsec|caching_sha2_password)"', '',
      JSON_EXTRACT(Priv, '$**.authentication_string')),
    JSON_NORMALIZE(JSON_REMOVE(Priv, '$.access', '$.version_id', '$.password_last_changed',
      '$.plugin', '$.authentication_string', '$.auth_or')))) AS checksum
  FROM mysql.global_priv
UNION ALL SELECT CONCAT('grants of ', User, IF(Host = '', '', '@'), Host), checksum FROM (
  SELECT User, Host, CRC32(CONCAT_WS('|', Db, Select_priv, Insert_priv, Update_priv, Delete_priv,
      Create_priv, Drop_priv, Grant_priv, References_priv, Index_priv, Alter_priv,
      Create_tmp_table_priv, Lock_tables_priv, Create_view_priv, Show_view_priv,
      Create_routine_priv, Alter_routine_priv, Execute_priv, Event_priv, Trigger_priv,
      Delete_history_priv)) AS checksum FROM mysql.db
  UNION ALL SELECT User, Host, CRC32(CONCAT_WS('|', Db, Table_name, Table_priv))
    FROM mysql.tables_priv
  UNION ALL SELECT User, Host, CRC32(CONCAT_WS('|', Db, Table_name, Column_name, Column_priv))
    FROM mysql.columns_priv
  UNION ALL SELECT User, Host, CRC32(CONCAT_WS('|', Db, Routine_name, Routine_type, Proc_priv & 7))
    FROM mysql.procs_priv
  UNION ALL SELECT User, Host, CRC32(CONCAT_WS('|', Proxied_user, Proxied_host, With_grant))
    FROM mysql.proxies_priv
  UNION ALL SELECT User, Host, CRC32(CONCAT_WS('|', Role, Admin_option))
    FROM mysql.roles_mapping) AS grants)sql";

// Each object also counts toward its database, whose name sorts first.
constexpr std::string_view kObjectsAndDatabases = R"sql(
SELECT IF(whole, CONCAT('database ', db), CONCAT(kind, ' ', db, '.', object)) AS name,
  CRC32(CONCAT(object, checksum)) AS checksum
FROM (SELECT 0 AS whole UNION SELECT 1) AS levels JOIN ({}) AS objects
WHERE whole OR kind <> '')sql";

// COLUMNS opens every view, and so evaluates some of its expressions. Leaves out AUTO_INCREMENT,
// statistics, and the constant defaults of TIMESTAMP columns, which other members read without the
// client's time zone.
constexpr std::string_view kTables = R"sql(
  SELECT '' AS kind, BINARY SCHEMA_NAME AS db, BINARY '' AS object,
      CRC32(DEFAULT_COLLATION_NAME) AS checksum
    FROM information_schema.SCHEMATA WHERE SCHEMA_NAME {0}
  UNION ALL SELECT 'table', TABLE_SCHEMA, TABLE_NAME,
      CRC32(CONCAT_WS('|', TABLE_TYPE, ENGINE, TABLE_COLLATION))
    FROM information_schema.TABLES WHERE TABLE_SCHEMA {0}
  UNION ALL SELECT 'table', TABLE_SCHEMA, TABLE_NAME, CRC32(CONCAT_WS('|', ORDINAL_POSITION,
      COLUMN_NAME, COLUMN_TYPE, IS_NULLABLE, COLLATION_NAME, EXTRA, GENERATION_EXPRESSION,
      IF(DATA_TYPE = 'timestamp', LEFT(COLUMN_DEFAULT, 1), COLUMN_DEFAULT)))
    FROM information_schema.COLUMNS WHERE TABLE_SCHEMA {0}
  UNION ALL SELECT 'table', TABLE_SCHEMA, TABLE_NAME,
      CRC32(CONCAT_WS('|', INDEX_NAME, NON_UNIQUE, SEQ_IN_INDEX, COLUMN_NAME, SUB_PART))
    FROM information_schema.STATISTICS WHERE TABLE_SCHEMA {0})sql";

// Opens no view. Leaves out the status of events, and events that expire. The definers are included
// because Galera replicates a DEFINER clause before it refuses it (see SECURITY.md).
constexpr const char* kReadPrograms = "SELECT, SHOW VIEW, TRIGGER, PROCESS ON *.*";
constexpr std::string_view kPrograms = R"sql(
  SELECT 'view' AS kind, BINARY TABLE_SCHEMA AS db, BINARY TABLE_NAME AS object,
      CRC32(CONCAT_WS('|', VIEW_DEFINITION, CHECK_OPTION, DEFINER, SECURITY_TYPE)) AS checksum
    FROM information_schema.VIEWS WHERE TABLE_SCHEMA {0}
  UNION ALL SELECT 'table', SUBSTRING_INDEX(FOR_NAME, '/', 1), SUBSTRING_INDEX(FOR_NAME, '/', -1),
      CRC32(CONCAT_WS('|', REF_NAME, N_COLS, TYPE))
    FROM information_schema.INNODB_SYS_FOREIGN
  UNION ALL SELECT 'trigger', TRIGGER_SCHEMA, TRIGGER_NAME, CRC32(CONCAT_WS('|',
      EVENT_OBJECT_TABLE, ACTION_TIMING, EVENT_MANIPULATION, ACTION_STATEMENT, DEFINER))
    FROM information_schema.TRIGGERS WHERE EVENT_OBJECT_SCHEMA {0}
  UNION ALL SELECT 'routine', db, name,
      CRC32(CONCAT_WS('|', type, param_list, returns, body, security_type))
    FROM mysql.proc WHERE db {0}
  UNION ALL SELECT 'event', db, name, CRC32(CONCAT_WS('|', body, interval_value, interval_field))
    FROM mysql.event WHERE interval_value IS NOT NULL AND ends IS NULL)sql";

constexpr std::string_view kNotInnodb = R"sql(
SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME, ' (', ENGINE, ')') AS name
FROM information_schema.TABLES WHERE TABLE_SCHEMA {0} AND ENGINE <> 'InnoDB')sql";

constexpr std::string_view kSequences = R"sql(
SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) AS name
FROM information_schema.TABLES WHERE TABLE_SCHEMA {0} AND TABLE_TYPE = 'SEQUENCE')sql";

// Bit 33 is READ_ONLY ADMIN. A function cannot commit, so its definer's privileges do not count.
constexpr std::string_view kPrivilegedProcedures = R"sql(
SELECT CONCAT(db, '.', name) AS name
FROM mysql.proc JOIN mysql.global_priv ON definer IN (User, CONCAT(User, '@', Host))
WHERE db {0} AND type IN ('PROCEDURE', 'PACKAGE BODY') AND security_type = 'DEFINER'
  AND CAST(JSON_VALUE(Priv, '$.access') AS UNSIGNED) & (1 << 33))sql";

// COLUMN_KEY also marks a unique key that InnoDB uses as the primary key.
constexpr std::string_view kWithoutPrimaryKey = R"sql(
SELECT BINARY CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) AS name FROM information_schema.TABLES
  WHERE TABLE_SCHEMA {0} AND TABLE_SCHEMA <> 'skep_repair'
    AND TABLE_TYPE IN ('BASE TABLE', 'SYSTEM VERSIONED')
EXCEPT SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) FROM information_schema.COLUMNS
  WHERE TABLE_SCHEMA {0} AND COLUMN_KEY = 'PRI')sql";

/// Makes the result independent of the member's settings. A lock must not time out, because
/// information_schema would then skip the table.
RunSql in_session(std::vector<std::string> statements, Duration timeout, Grants grants = {}) {
  statements.insert(
      statements.begin(),
      fmt::format(
          "SET NAMES utf8mb4, sql_mode = '', sql_quote_show_create = 1, sql_big_selects = 1,"
          " wsrep_sync_wait = 1, lock_wait_timeout = 86400, max_statement_time = {}",
          timeout / 1s));
  return {std::string(database::kSocket), std::move(statements), timeout, std::move(grants)};
}

RunSql digest_query(std::string_view items, Duration timeout, Grants grants = {}) {
  return in_session(
      {fmt::format("SELECT BINARY name, SUM(checksum), SUM(SUM(CRC32(CONCAT(name, checksum))))"
                   " OVER () FROM ({}) AS items GROUP BY 1 ORDER BY 1 LIMIT {}",
                   items, protocol::kMaxCatalogObjects)},
      timeout, std::move(grants));
}

RunSql objects_query(const std::string& objects, const char* grant) {
  return digest_query(fmt::format(kObjectsAndDatabases, objects), kScanTimeout, {grant});
}

RunSql names_query(const std::string& names, Grants grants = {kDescribeTables}) {
  return in_session({fmt::format("SELECT name, COUNT(*) OVER () FROM ({}) AS items"
                                 " ORDER BY 1 LIMIT {}",
                                 names, kMaxTableNames)},
                    kScanTimeout, std::move(grants));
}

std::optional<Rows> rows_with_columns(const EffectResult& result, std::size_t columns) {
  auto rows = as<Rows>(result);
  const auto fits = [&](const auto& row) { return row.size() == columns; };
  if (!rows || !std::ranges::all_of(rows->rows, fits)) return std::nullopt;
  return *std::move(rows);
}

}  // namespace

RunSql marker_query() {
  // The seqno comes first, so that the counters include every statement up to it.
  return in_session({"SELECT VARIABLE_VALUE INTO @seqno FROM information_schema.GLOBAL_STATUS"
                     " WHERE VARIABLE_NAME = 'WSREP_LAST_COMMITTED'",
                     kMarker},
                    kQuickQueryTimeout);
}

std::optional<Marker> read_marker(const EffectResult& result) {
  const auto rows = rows_with_columns(result, 5);
  if (!rows || rows->rows.size() != 1) return std::nullopt;
  const auto& row = rows->rows[0];
  Marker marker{.ddl_running = row[3] != "0",
                .series = protocol::series_of_version(row[4]) + kQueryRevision,
                .version = truncated(row[4], kMaxVersionBytes)};
  const bool valid = parse_integer_into(row[0], marker.seqno) &&
                     parse_integer_into(row[1], marker.account_statements) &&
                     parse_integer_into(row[2], marker.schema_statements);
  return valid ? std::optional(marker) : std::nullopt;
}

RunSql accounts_query() {
  // Job accounts exist on one member only.
  return digest_query(fmt::format("SELECT * FROM ({}) AS accounts"
                                  " WHERE name NOT RLIKE '^(account|grants of) {}@localhost$'",
                                  kAccounts, kJobUserPattern),
                      kQuickQueryTimeout);
}

RunSql tables_query() {
  return objects_query(fmt::format(kTables, kIsUserSchema), kDescribeTables);
}

RunSql programs_query() {
  return objects_query(fmt::format(kPrograms, kIsUserSchema), kReadPrograms);
}

std::optional<protocol::CatalogDigest> read_digest(std::span<const EffectResult> results) {
  protocol::CatalogDigest digest;
  for (const EffectResult& result : results) {
    const auto rows = rows_with_columns(result, 3);
    if (!rows) return std::nullopt;
    if (rows->rows.empty()) continue;
    // The checksum of a damaged definition can be NULL.
    digest.checksum += parse_integer<std::uint64_t>(rows->rows[0][2]).value_or(0);
    for (const auto& row : rows->rows)
      digest.objects[row[0]] += parse_integer<std::uint64_t>(row[1]).value_or(0);
  }
  while (digest.objects.size() > protocol::kMaxCatalogObjects)
    digest.objects.erase(std::prev(digest.objects.end()));
  return digest;
}

RunSql not_innodb_query() {
  return names_query(fmt::format(kNotInnodb, kIsUserSchema));
}

RunSql without_primary_key_query() {
  return names_query(fmt::format(kWithoutPrimaryKey, kIsUserSchema));
}

RunSql sequences_query() {
  return names_query(fmt::format(kSequences, kIsUserSchema));
}

RunSql privileged_procedures_query() {
  return names_query(fmt::format(kPrivilegedProcedures, kIsUserSchema), {});
}

std::optional<protocol::TableList> read_tables(const EffectResult& result) {
  const auto rows = rows_with_columns(result, 2);
  if (!rows) return std::nullopt;
  protocol::TableList tables;
  for (const auto& row : rows->rows) {
    tables.names.push_back(row[0]);
    if (!parse_integer_into(row[1], tables.count)) return std::nullopt;
  }
  return tables;
}

}  // namespace skep::agent::catalog
