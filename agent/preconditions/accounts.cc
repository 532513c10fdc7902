// The two accounts that log in by unix_socket: root for the agent, and mysql for SST.

#include "agent/clients/database.h"
#include "agent/effects/results.h"
#include "agent/preconditions/checks.h"
#include "common/reasons/galera.h"
#include "common/strings.h"

namespace skep::agent::preconditions {
namespace {

// Masks for "access" in mysql.global_priv (MariaDB's sql/privilege.h).
constexpr std::uint64_t kAllPrivileges = (1ULL << 39U) - 1;  // Those of MariaDB 10.11.
/// RELOAD, PROCESS, LOCK TABLES and BINLOG MONITOR.
constexpr std::uint64_t kBackupPrivileges = 0x120140;

RunSql as_root(std::vector<std::string> statements) {
  statements.insert(statements.begin(),
                    "SET SESSION sql_mode = '', wsrep_sync_wait = 0, tx_read_only = 0");
  return {.socket = std::string(database::kSocket),
          .statements = std::move(statements),
          .timeout = kProbeTimeout};
}

/// Selects a description of the account's defect, which is empty if it has none. The query reads
/// the stored account, because that is the one that a restarted server loads.
RunSql account_query(const std::string& user, std::uint64_t privileges) {
  return as_root(
      {"SELECT CASE WHEN Priv NOT LIKE '%\"unix_socket\"%'"
       " THEN 'does not allow unix_socket authentication'"
       " WHEN Priv RLIKE '\"account_locked\": *true' THEN 'is locked'"
       " WHEN JSON_VALUE(Priv, '$.password_last_changed') = 0 THEN 'has expired'"
       " WHEN JSON_VALUE(Priv, '$.ssl_type') > 0 THEN 'requires TLS'"
       " WHEN ~CAST(JSON_VALUE(Priv, '$.access') AS UNSIGNED) & " +
       std::to_string(privileges) +
       " THEN 'lacks privileges' ELSE '' END"
       " FROM mysql.global_priv WHERE Host = 'localhost' AND User = '" +
       user + "'"});
}

/// Keeps a password that the operator has set. No password matches the hash 'invalid', which a new
/// installation also has. The statements replicate.
std::vector<std::string> restore_root() {
  return {
      "SET @hash = IFNULL((SELECT NULLIF(REGEXP_SUBSTR(Priv, '[*][0-9A-F]{40}'), '')"
      " FROM mysql.global_priv WHERE Host = 'localhost' AND User = 'root'), 'invalid')",
      "EXECUTE IMMEDIATE CONCAT('GRANT ALL ON *.* TO root@localhost IDENTIFIED VIA"
      " mysql_native_password USING ', QUOTE(@hash), ' OR unix_socket WITH GRANT OPTION')",
      "ALTER USER root@localhost REQUIRE NONE ACCOUNT UNLOCK"};
}

/// GRANT fails for an account that exists only in memory. The loss of its row did not replicate,
/// so neither does this.
RunSql restore_root_row() {
  return as_root({"SET SESSION wsrep_on = OFF, sql_log_bin = OFF, @hash = 'invalid'",
                  "INSERT IGNORE INTO mysql.global_priv VALUES ('localhost', 'root', JSON_OBJECT("
                  "'access', ~0, 'plugin', 'mysql_native_password', 'authentication_string', @hash,"
                  " 'auth_or', JSON_ARRAY(JSON_OBJECT(), JSON_OBJECT('plugin', 'unix_socket'))))"});
}

}  // namespace

Probes probe_root_account(const Node& /*node*/) {
  return {account_query("root", kAllPrivileges)};
}

/// `ALTER USER root@localhost IDENTIFIED BY` removes unix_socket on all members at once.
Finding check_root_account(const Node& node, Results results) {
  const auto account = as<Rows>(results[0]);
  if (!account && account.error().reason != Reason::SqlAccessDenied) return account.error();
  const bool missing = account && account->rows.empty();
  const std::string defect = !account  ? "denies the agent access"
                             : missing ? "is missing from mysql.global_priv"
                                       : account->rows[0][0];
  if (defect.empty()) return std::nullopt;

  const std::string container = database::container_name(node.spec);
  Problem problem{
      .message = "the account root@localhost " + defect,
      .explanation = {
          .cause = "The account was changed. The agent needs it to monitor MariaDB.",
          .fix = {
              "Log in as any administrator, on the node with: docker exec -it -u mysql " +
                  container + " mariadb",
              "Then run: DROP USER IF EXISTS root@localhost; "
              "GRANT ALL ON *.* TO root@localhost IDENTIFIED VIA unix_socket WITH GRANT OPTION;"}}};
  if (!account) problem.explanation.evidence = {account.error().message};
  if (missing) {
    problem.repairs = {{restore_root_row()}};
    return problem;
  }
  const RunSql sql = as_root(restore_root());
  const RunTool as_mysql{
      .argv = {"docker", "exec", "-i", "-u", "mysql", container, "mariadb", "--user=mysql"},
      .input = join(sql.statements, ";\n")};
  problem.repairs = {{as_mysql}, {.effect = sql, .on_open_connection = true}};
  return problem;
}

Probes probe_sst_account(const Node& /*node*/) {
  return {account_query("mysql", kBackupPrivileges)};
}

/// Scripts that harden a server often drop this account, because it looks unused.
Finding check_sst_account(const Node& node, Results results) {
  ASSIGN_OR_RETURN(const auto account, as<Rows>(results[0]));
  const std::string defect = account.rows.empty() ? "does not exist" : account.rows[0][0];
  if (defect.empty()) return std::nullopt;
  // These succeed on every member, even if their accounts differ. The privileges are those of a new
  // installation, with which the account can restore root.
  const std::vector<std::string> statements{
      "DROP USER IF EXISTS mysql@localhost",
      "GRANT ALL ON *.* TO mysql@localhost IDENTIFIED VIA unix_socket WITH GRANT OPTION"};
  return Problem{
      .message = "the SST account mysql@localhost " + defect,
      .explanation = {.cause = "The account was changed. Without it, this member cannot send its "
                               "data to another.",
                      .fix = {"skep sql " + node.spec.node.value + " -e '" +
                              join(statements, "; ") + "'"}},
      .repairs = {{as_root(statements)}}};
}

}  // namespace skep::agent::preconditions
