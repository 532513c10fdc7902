#include "agent/backup/member/role_tables.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <map>
#include <span>

#include "agent/backup/member/member_sql.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

/// Short, because archiving waits meanwhile.
constexpr Duration kRoleQueryTimeout{3'000};

/// The tables are also checked before each write, and after each failure.
constexpr int kReadsPerCheck = 10;

constexpr std::int64_t kJobLeaseSeconds = kJobLease / std::chrono::seconds(1);

constexpr std::string_view kValidNode = "node RLIKE '^[!-~]+$'";
constexpr agent::OwnTable kHolderTable{.name = "backup_node",
                                       .columns = "cluster char(36), node varchar(255)",
                                       .key = "cluster",
                                       .valid_row = kValidNode};
constexpr agent::OwnTable kCandidateTable{
    .name = "backup_candidate",
    .columns =
        "cluster char(36), node varchar(255), address varchar(255),"
        " no_repository tinyint(1), cannot_archive tinyint(1), standby tinyint(1)",
    .key = "cluster, node",
    .valid_row = kValidNode};
constexpr agent::OwnTable kProgressTable{
    .name = "backup_progress",
    .columns =
        "cluster char(36), node varchar(255), job_until bigint(20), gap bigint(20) unsigned,"
        " since bigint(20) unsigned, archived bigint(20) unsigned, transactions bigint(20) "
        "unsigned",
    .key = "cluster, node",
    .valid_row = kValidNode};
constexpr std::array kRoleTables{kHolderTable, kCandidateTable, kProgressTable};

constexpr const char* kShowMembership =
    "SHOW GLOBAL STATUS WHERE Variable_name IN ('wsrep_ready', 'wsrep_cluster_status',"
    " 'wsrep_cluster_state_uuid', 'wsrep_local_state_comment', 'wsrep_incoming_addresses',"
    " 'wsrep_local_index')";

/// The limit is above what an intact table can have, so that no row hides another. The sum changes
/// with each gap, also if several members record the same one. A negative `job_until` is a
/// heartbeat, which Skep 1.1 takes for a job that has ended.
constexpr const char* kSelectRoles =
    "SELECT 'holder', node, '', 0, 0, 0 FROM {0} WHERE cluster = {2}"
    " UNION ALL SELECT 'candidate', node, address, no_repository, cannot_archive, standby"
    " FROM {1} WHERE cluster = {2}"
    " UNION ALL SELECT 'job', node, '', 0, 0, 0 FROM {3} WHERE cluster = {2}"
    " AND job_until BETWEEN UNIX_TIMESTAMP() AND UNIX_TIMESTAMP() + 2 * {4}"
    " UNION ALL SELECT 'heartbeat', node, '', ~job_until, 0, 0 FROM {3} WHERE cluster = {2}"
    " AND job_until < 0"
    " UNION ALL (SELECT 'archive', '', SUM(CRC32(gap)) OVER (), since, archived, transactions"
    " FROM {3} WHERE cluster = {2} ORDER BY archived DESC LIMIT 1) LIMIT 4096";

void add_roles(const std::vector<SqlRow>& rows, const std::vector<std::string>& addresses,
               const NodeId& self, MemberView& view) {
  for (const SqlRow& row : rows) {
    if (row.size() != 6) continue;
    const NodeId node(row[1]);
    const std::string& address = row[2];  // An arbitrator's is empty.
    if (row[0] == "holder") {
      view.holder = node;
    } else if (row[0] == "archive") {
      const auto number = [&](std::size_t at) {
        return parse_integer<std::uint64_t>(row[at]).value_or(0);
      };
      view.gap = number(2);
      view.archived = {.since = number(3), .last = number(4), .transactions = number(5)};
    } else if (row[0] == "heartbeat") {
      if (node == view.holder) view.heartbeat = parse_integer<std::uint64_t>(row[3]).value_or(0);
    } else if (row[0] == "job") {
      if (node != self && view.find(node) != nullptr) view.has_job_elsewhere = true;
    } else if (address == view.address && node != self) {
      view.has_impostor = true;
    } else if (!address.empty() && contains(addresses, address)) {
      view.candidates.push_back({node, row[3] == "1", row[4] == "1", row[5] == "1"});
    } else {
      view.absent.push_back(node);
    }
  }
}

std::vector<std::string> role_statements(RoleChange change, const std::string& cluster,
                                         const MemberView& view, const Candidate& self) {
  const std::string node = quote_string(self.node.value);
  const std::string address = quote_string(view.address);
  const auto remove = [&](const agent::OwnTable& table, const std::string& condition) {
    return fmt::format("DELETE skep.{} FROM {} WHERE cluster = {} AND {}", table.name,
                       agent::base_table(table.name), cluster, condition);
  };
  switch (change) {
    case RoleChange::Register:
      return {remove(kCandidateTable, "address = " + address + " AND node <> " + node),
              "REPLACE " + agent::into_base_table(
                               kCandidateTable.name,
                               fmt::format("{}, {}, {}, {}, {}, {}", cluster, node, address,
                                           self.no_repository, self.cannot_archive, self.standby))};
    case RoleChange::Take:
      return {fmt::format("INSERT {} ON DUPLICATE KEY UPDATE node = IF(node = {}, {}, node)",
                          agent::into_base_table(kHolderTable.name, cluster + ", " + node),
                          quote_string(view.holder.value), node)};
    case RoleChange::Resign:
      return {remove(kHolderTable, "node = " + node)};
    case RoleChange::RemoveAbsent: {
      std::vector<std::string> names;
      names.reserve(view.absent.size());
      for (const NodeId& absent : view.absent) names.push_back(quote_string(absent.value));
      return {remove(kCandidateTable, "node IN (" + join(names, ", ") + ")")};
    }
    case RoleChange::RemoveHolder:
      return {remove(kCandidateTable, "node = " + quote_string(view.holder.value))};
    case RoleChange::Withdraw:
      break;
  }
  return {remove(kCandidateTable, "node = " + node)};
}

}  // namespace

Result<std::optional<MemberView>> SqlRoleTables::read() {
  const auto variables = query(kShowMembership);
  if (!variables && variables.error().code == Code::NotFound) return std::optional<MemberView>{};
  if (!variables) return variables.error();
  std::map<std::string, std::string> status;
  for (const SqlRow& row : *variables) status[row.front()] = row.back();

  const auto addresses = split(status["wsrep_incoming_addresses"], ',');
  const auto index = parse_integer<std::size_t>(status["wsrep_local_index"]);
  if (status["wsrep_ready"] != "ON" || status["wsrep_cluster_status"] != "Primary" ||
      status["wsrep_cluster_state_uuid"] != state_uuid_ || !index || *index >= addresses.size())
    return std::optional<MemberView>{};
  ASSIGN_OR_RETURN(const auto log_bin, query("SELECT @@log_bin"));

  MemberView view{.writer = read_writer(),
                  .address = addresses[*index],
                  .synced = status["wsrep_local_state_comment"] == "Synced",
                  .has_binlog = log_bin == std::vector<SqlRow>{{"1"}}};
  view.is_first = std::ranges::all_of(std::span(addresses).first(*index), &std::string::empty);
  if (const auto rows = read_roles(view.synced)) {
    add_roles(*rows, addresses, node_, view);
  } else {
    view.table_error = rows.error();
    reads_until_check_ = 0;
  }
  return std::optional(std::move(view));
}

Result<std::vector<SqlRow>> SqlRoleTables::read_roles(bool synced) {
  if (synced && reads_until_check_-- == 0) {
    reads_until_check_ = kReadsPerCheck;
    for (const agent::OwnTable& table : kRoleTables) {
      RETURN_IF_ERROR(ensure_own_table(socket_, table));
    }
  }
  return query(fmt::format(kSelectRoles, agent::base_table(kHolderTable.name),
                           agent::base_table(kCandidateTable.name), quote_string(state_uuid_),
                           agent::base_table(kProgressTable.name), kJobLeaseSeconds));
}

// The agent repairs this table. It only ranks the candidates, so an earlier value will do.
NodeId SqlRoleTables::read_writer() {
  const auto rows = query(fmt::format("SELECT LEFT(node, 255) FROM {} WHERE cluster = {} LIMIT 1",
                                      agent::base_table("writer"), quote_string(state_uuid_)));
  if (rows && !rows->empty()) writer_ = NodeId(rows->front().front());
  return writer_;
}

Result<void> SqlRoleTables::write(RoleChange change, const MemberView& view,
                                  const Candidate& self) {
  return execute(role_statements(change, quote_string(state_uuid_), view, self));
}

Result<void> SqlRoleTables::publish(const Progress& progress) {
  const std::string cluster = quote_string(state_uuid_);
  const std::string until = progress.has_job
                                ? fmt::format("UNIX_TIMESTAMP() + {}", kJobLeaseSeconds)
                                : "-UNIX_TIMESTAMP()";
  const std::string row = fmt::format("{}, {}, {}, {}, 0, 0, 0", cluster, quote_string(node_.value),
                                      until, progress.gap);
  std::vector statements{fmt::format("INSERT {} ON DUPLICATE KEY UPDATE job_until = {}, gap = {}",
                                     agent::into_base_table(kProgressTable.name, row), until,
                                     progress.gap)};
  // All rows get the run, because its numbers can also go down.
  if (const ArchivedRun& run = progress.archived; run.last != 0) {
    statements.push_back(fmt::format(
        "UPDATE {} SET since = {}, archived = {}, transactions = {} WHERE cluster = {}",
        agent::base_table(kProgressTable.name), run.since, run.last, run.transactions, cluster));
  }
  return execute(statements);
}

Result<void> SqlRoleTables::execute(const std::vector<std::string>& statements) {
  std::vector<std::string> all{agent::kOwnTableSession, kReplicatedSession};
  std::ranges::transform(kRoleTables, std::back_inserter(all), agent::check_table);
  std::ranges::copy(statements, std::back_inserter(all));
  const auto done = run_sql(socket_, std::move(all), kRoleQueryTimeout);
  if (done) return {};
  reads_until_check_ = 0;
  return done.error();
}

Result<std::vector<SqlRow>> SqlRoleTables::query(const std::string& statement) const {
  return run_sql(socket_, {agent::kOwnTableSession, statement}, kRoleQueryTimeout);
}

Result<std::uint64_t> read_archived_sequence(const protocol::BackupSettings& settings) {
  const std::string select =
      fmt::format("SELECT MAX(archived) FROM {} WHERE cluster = {}",
                  agent::base_table(kProgressTable.name), quote_string(settings.state_uuid));
  ASSIGN_OR_RETURN(const auto rows, run_sql(settings.paths.socket,
                                            {agent::kOwnTableSession, kLocalSession, select}));
  return parse_integer<std::uint64_t>(rows.empty() ? "" : rows.front().front()).value_or(0);
}

}  // namespace skep::backup
