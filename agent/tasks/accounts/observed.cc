#include "agent/tasks/accounts/observed.h"

#include <fmt/format.h>

#include "agent/clients/own_table.h"
#include "agent/tasks/accounts/session.h"
#include "common/sql.h"

namespace skep::agent::tasks::accounts {
namespace {

constexpr std::size_t kAccountColumns = 9;

constexpr OwnTable kGrantsTable{
    "grants", "user varchar(128), host varchar(255), target varchar(255), privilege varchar(64)",
    "user, host, target, privilege", "privilege RLIKE '^[A-Za-z_ ]+$'"};

/// The first column names the kind of row. The binary values of the first row keep the collations
/// of the tables from conflicting.
constexpr const char* kAccountQuery = R"(
SELECT 'server', BINARY @@lower_case_table_names, BINARY '', BINARY '', BINARY '', '', '', '', ''
UNION ALL
SELECT 'database', schema_name, default_character_set_name, default_collation_name,
  '', '', '', '', ''
FROM information_schema.SCHEMATA WHERE schema_name COLLATE utf8mb3_general_ci IN ({0})
UNION ALL
SELECT 'record', user, host, target, privilege, '', '', '', '' FROM {2}
UNION ALL
SELECT 'account', user, host, JSON_VALUE(priv, '$.plugin'),
  JSON_VALUE(priv, '$.authentication_string'),
  IFNULL(JSON_VALUE(priv, '$.max_user_connections'), 0),
  JSON_CONTAINS(priv, 'true', '$.account_locked'), JSON_VALUE(priv, '$.password_last_changed'),
  JSON_VALUE(priv, '$.ssl_type') > 0
FROM mysql.global_priv
WHERE host <> '' AND (user IN ({1}) OR user IN (SELECT user FROM {2})))";

std::string name_list(const auto& entries) {
  std::string list = "NULL";
  for (const auto& entry : entries) list += ", " + quote_string(entry.name);
  return list;
}

}  // namespace

RunSql create_grants_table() {
  return in_session(repair_table(kGrantsTable));
}

RunSql query_accounts(const protocol::AccountsSpec& spec) {
  return in_session({check_table(kGrantsTable),
                     fmt::format(kAccountQuery, name_list(spec.databases), name_list(spec.users),
                                 base_table(kGrantsTable.name))});
}

Observed parse_accounts(const Rows& rows) {
  Observed observed;
  for (const auto& row : rows.rows) {
    if (row.size() != kAccountColumns) continue;
    if (row[0] == "server") observed.lowers_names = row[1] != "0";
    if (row[0] == "database") observed.databases[row[1]] = {row[1], row[2], row[3]};
    if (row[0] == "record") observed.recorded[{row[1], row[2]}].insert({row[3], row[4]});
    if (row[0] != "account") continue;
    observed.accounts[{row[1], row[2]}] = {.authentication = {row[3], Secret(row[4])},
                                           .max_connections = row[5],
                                           .locked = row[6] == "1",
                                           .expired = row[7] == "0",
                                           .requires_tls = row[8] == "1"};
  }
  return observed;
}

RunSql query_definers() {
  return in_job_session(
      "SELECT BINARY definer FROM information_schema.VIEWS "
      "UNION SELECT definer FROM information_schema.TRIGGERS "
      "UNION SELECT definer FROM mysql.proc UNION SELECT definer FROM mysql.event",
      {"SELECT, TRIGGER ON *.*"});
}

}  // namespace skep::agent::tasks::accounts
