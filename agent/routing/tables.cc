#include "agent/routing/tables.h"

#include <utility>

#include "agent/clients/client_path.h"
#include "agent/clients/database.h"
#include "common/sql.h"
#include "common/strings.h"

namespace skep::agent::routing {
namespace {

std::string account_row(const protocol::NodeSpec& spec) {
  return "skep.monitor_account WHERE cluster = " + quote_string(spec.cluster.value);
}

/// MariaDB tries each authentication method in turn, so an account can have two passwords.
std::string login_options(const protocol::MonitorLogin& login) {
  std::vector<std::string> methods;
  for (const Secret* password : {&login.password, &login.also_accepted}) {
    if (password->empty()) continue;
    const std::string literal = quote_string(password->reveal());
    methods.push_back("mysql_native_password USING PASSWORD(" + literal + ")");
  }
  return " IDENTIFIED VIA " + join(methods, " OR ") +
         (login.authorities.empty() ? " REQUIRE NONE" : " REQUIRE SSL");
}

}  // namespace

RunRemoteSql monitor_session(const protocol::NodeSpec& spec, const protocol::Peer& member) {
  const ClientPath path = client_path(spec, member);
  // The lock timeouts keep abandoned sessions from piling up while commits are blocked.
  return {.address = path.address,
          .port = path.port,
          .source_address = path.source_address,  // The same as the proxy's.
          .user = std::string(kMonitorUser),
          .password = spec.endpoint.monitor.password,
          .authorities = spec.endpoint.monitor.authorities,
          .server_name = spec.endpoint.monitor.server_name,
          .statements = {"SET SESSION autocommit = 1, wsrep_sync_wait = 0, sql_mode = '',"
                         " sql_select_limit = 1000, max_statement_time = 0,"
                         " tx_isolation = 'READ-COMMITTED',"
                         " lock_wait_timeout = 1, innodb_lock_wait_timeout = 1"},
          .from_container = path.from_container};
}

std::string select_tables(const protocol::NodeSpec& spec) {
  const std::string ours = " WHERE cluster = " + quote_string(spec.galera.state_uuid);
  return "SELECT 'writer', node, version, switchover FROM skep.writer" + ours +
         " UNION ALL SELECT 'reachability', node, unreachable, 0 FROM skep.reachability" + ours +
         " UNION ALL SELECT 'account', '', revision, requires_tls FROM " + account_row(spec);
}

Tables parse_tables(const Rows& rows) {
  Tables tables;
  for (const auto& row : rows.rows) {
    if (row.size() != 4) continue;
    WriterRecord record{.writer = NodeId(row[1])};
    if (row[0] == "reachability") {
      tables.unreachable[NodeId(row[1])] = split(row[2], ',');
    } else if (row[0] == "account") {
      tables.account = {parse_integer<std::uint64_t>(row[2]).value_or(0), row[3] == "1"};
    } else if (parse_integer_into(row[2], record.version) &&
               parse_integer_into(row[3], record.switchover)) {
      tables.record = std::move(record);
    }
  }
  return tables;
}

// Both writes test wsrep_on, because a row that is not replicated makes the member inconsistent.

std::string store_record(const protocol::NodeSpec& spec, const WriterRecord& record) {
  return "INSERT INTO skep.writer SELECT " + quote_string(spec.galera.state_uuid) + ", " +
         quote_string(record.writer.value) + ", " + std::to_string(record.version) + ", " +
         std::to_string(record.switchover) +
         " FROM DUAL WHERE @@wsrep_on ON DUPLICATE KEY UPDATE"
         " node = IF(version < VALUES(version), VALUES(node), node),"
         " switchover = IF(version < VALUES(version), VALUES(switchover), switchover),"
         " version = GREATEST(version, VALUES(version))";
}

std::string store_unreachable(const protocol::NodeSpec& spec,
                              const std::vector<std::string>& members) {
  return "INSERT INTO skep.reachability SELECT " + quote_string(spec.galera.state_uuid) + ", " +
         quote_string(spec.node.value) + ", " + quote_string(join(members, ",")) +
         " FROM DUAL WHERE @@wsrep_on ON DUPLICATE KEY UPDATE unreachable = VALUES(unreachable)";
}

bool is_outdated(const AccountRecord& account, const protocol::MonitorLogin& login) {
  if (account.revision != login.revision) return account.revision < login.revision;
  return !account.requires_tls && !login.authorities.empty();
}

RunSql create_tables_and_account(const protocol::NodeSpec& spec) {
  const protocol::MonitorLogin& monitor = spec.endpoint.monitor;
  const std::string account = quote_string(kMonitorUser) + "@'%'";
  const std::string login = account + login_options(monitor);
  const std::string revision = std::to_string(monitor.revision);
  const std::string options = " ENGINE=InnoDB CHARSET=ascii COLLATE=ascii_bin";
  return {.socket = std::string(database::kSocket),
          .statements = {
              // This fails if the statements would not be replicated.
              "SET SESSION wsrep_on = ON, wsrep_osu_method = 'TOI', sql_mode = '', autocommit = 1",
              "CREATE DATABASE IF NOT EXISTS skep",
              "CREATE TABLE IF NOT EXISTS skep.writer (cluster CHAR(36) PRIMARY KEY,"
              " node VARCHAR(255) NOT NULL, version BIGINT UNSIGNED NOT NULL,"
              " switchover BIGINT UNSIGNED NOT NULL)" +
                  options,
              "CREATE TABLE IF NOT EXISTS skep.reachability (cluster CHAR(36), node VARCHAR(255),"
              " unreachable VARCHAR(4096) NOT NULL, PRIMARY KEY (cluster, node))" +
                  options,
              "CREATE TABLE IF NOT EXISTS skep.monitor_account (cluster VARCHAR(64) PRIMARY KEY,"
              " revision BIGINT UNSIGNED NOT NULL, requires_tls BOOL NOT NULL)" +
                  options,
              "IF (SELECT revision FROM " + account_row(spec) + ") > " + revision +
                  " THEN SIGNAL SQLSTATE '45000'"
                  " SET MESSAGE_TEXT = 'this node has a retired password'; END IF",
              "CREATE USER IF NOT EXISTS " + login,
              "ALTER USER " + login + " ACCOUNT UNLOCK PASSWORD EXPIRE NEVER",
              "GRANT SELECT ON skep.monitor_account TO " + account,
              "GRANT SELECT, INSERT, UPDATE ON skep.writer TO " + account,
              "GRANT SELECT, INSERT, UPDATE ON skep.reachability TO " + account,
              "REPLACE INTO skep.monitor_account VALUES (" + quote_string(spec.cluster.value) +
                  ", " + revision + (monitor.authorities.empty() ? ", 0)" : ", 1)")}};
}

}  // namespace skep::agent::routing
