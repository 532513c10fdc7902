#include "agent/backup/member/role_tables.h"

#include <fmt/format.h>

#include <map>

#include "agent/backup/member/member_sql.h"
#include "common/reason.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

/// Short, because archiving waits meanwhile.
constexpr Duration kRoleQueryTimeout{3'000};

/// The operator's global settings must not change what the statements do.
constexpr const char* kRoleSession =
    "SET SESSION autocommit = 1, wsrep_sync_wait = 0, sql_mode = '', sql_select_limit = 1000,"
    " max_statement_time = 0, lock_wait_timeout = 1, innodb_lock_wait_timeout = 1";

/// This fails if the statements after it would not be replicated.
constexpr const char* kReplicatedRoleSession =
    "SET SESSION wsrep_on = ON, wsrep_osu_method = 'TOI'";

constexpr const char* kShowMembership =
    "SHOW GLOBAL STATUS WHERE Variable_name IN ('wsrep_ready', 'wsrep_cluster_status',"
    " 'wsrep_cluster_state_uuid', 'wsrep_local_state_comment', 'wsrep_incoming_addresses',"
    " 'wsrep_local_index')";

constexpr const char* kSelectRoles =
    "SELECT 'candidate', node, address, no_repository, cannot_archive, standby"
    " FROM skep.backup_candidate WHERE cluster = {0}"
    " UNION ALL SELECT 'holder', node, '', 0, 0, 0 FROM skep.backup_node WHERE cluster = {0}"
    " UNION ALL SELECT 'writer', node, '', 0, 0, 0 FROM skep.writer WHERE cluster = {0}"
    " UNION ALL SELECT 'binlog', '', '', @@log_bin, 0, 0";

/// Galera replicates even DDL that changes nothing, so the statements are conditional. The agent
/// creates the schema and skep.writer.
std::vector<std::string> create_role_tables() {
  constexpr const char* kCreate =
      "IF (SELECT SUM(TABLE_NAME = 'writer') > SUM(TABLE_NAME = '{0}')"
      " FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'skep') THEN"
      " CREATE TABLE IF NOT EXISTS skep.{0} (cluster CHAR(36), node VARCHAR(255) NOT NULL, {1})"
      " ENGINE=InnoDB CHARSET=ascii COLLATE=ascii_bin; END IF";
  return {kRoleSession, kReplicatedRoleSession,
          fmt::format(kCreate, "backup_node", "PRIMARY KEY (cluster)"),
          fmt::format(kCreate, "backup_candidate",
                      "address VARCHAR(255) NOT NULL, no_repository BOOL NOT NULL, cannot_archive"
                      " BOOL NOT NULL, standby BOOL NOT NULL, PRIMARY KEY (cluster, node)")};
}

MemberView parse_roles(const std::vector<SqlRow>& rows, const std::vector<std::string>& addresses) {
  MemberView view;
  for (const SqlRow& row : rows) {
    if (row.size() != 6) continue;
    const NodeId node(row[1]);
    if (row[0] == "holder") {
      view.holder = node;
    } else if (row[0] == "writer") {
      view.writer = node;
    } else if (row[0] == "binlog") {
      view.has_binlog = row[3] == "1";
    } else if (contains(addresses, row[2])) {
      view.candidates.push_back({node, row[3] == "1", row[4] == "1", row[5] == "1"});
    } else {
      view.absent.push_back(node);
    }
  }
  return view;
}

std::string role_statement(RoleChange change, const std::string& cluster, const MemberView& view,
                           const Candidate& self) {
  const std::string node = quote_string(self.node.value);
  const std::string where_node = " WHERE cluster = " + cluster + " AND node = ";
  switch (change) {
    case RoleChange::Register:
      return fmt::format("REPLACE INTO skep.backup_candidate VALUES ({}, {}, {}, {}, {}, {})",
                         cluster, node, quote_string(view.address), self.no_repository,
                         self.cannot_archive, self.standby);
    case RoleChange::Take:
      return fmt::format(
          "INSERT INTO skep.backup_node VALUES ({0}, {1})"
          " ON DUPLICATE KEY UPDATE node = IF(node = {2}, {1}, node)",
          cluster, node, quote_string(view.holder.value));
    case RoleChange::Resign:
      return "DELETE FROM skep.backup_node" + where_node + node;
    case RoleChange::RemoveAbsent:
      return "DELETE FROM skep.backup_candidate" + where_node + quote_string(view.absent[0].value);
    case RoleChange::Withdraw:
      break;
  }
  return "DELETE FROM skep.backup_candidate" + where_node + node;
}

}  // namespace

Result<std::optional<MemberView>> SqlRoleTables::read() {
  const auto variables = run_sql(socket_, {kRoleSession, kShowMembership}, kRoleQueryTimeout);
  if (!variables && variables.error().code == Code::NotFound) return std::optional<MemberView>{};
  if (!variables) return variables.error();
  std::map<std::string, std::string> status;
  for (const SqlRow& row : *variables) status[row.front()] = row.back();
  const auto addresses = split(status["wsrep_incoming_addresses"], ',');
  const auto index = parse_integer<std::size_t>(status["wsrep_local_index"]);
  if (status["wsrep_ready"] != "ON" || status["wsrep_cluster_status"] != "Primary" ||
      status["wsrep_cluster_state_uuid"] != state_uuid_ || !index || *index >= addresses.size())
    return std::optional<MemberView>{};

  const std::string select = fmt::format(kSelectRoles, quote_string(state_uuid_));
  auto rows = run_sql(socket_, {kRoleSession, select}, kRoleQueryTimeout);
  const bool synced = status["wsrep_local_state_comment"] == "Synced";
  if (!rows && rows.error().reason == Reason::SqlTableMissing && synced) {
    std::vector<std::string> statements = create_role_tables();
    statements.push_back(select);
    rows = run_sql(socket_, std::move(statements));
  }
  if (!rows) return rows.error();
  MemberView view = parse_roles(*rows, addresses);
  view.address = addresses[*index];
  view.synced = synced;
  return std::optional(std::move(view));
}

Result<void> SqlRoleTables::write(RoleChange change, const MemberView& view,
                                  const Candidate& self) {
  const std::string statement = role_statement(change, quote_string(state_uuid_), view, self);
  const auto done =
      run_sql(socket_, {kRoleSession, kReplicatedRoleSession, statement}, kRoleQueryTimeout);
  return done ? Result<void>{} : done.error();
}

}  // namespace skep::backup
