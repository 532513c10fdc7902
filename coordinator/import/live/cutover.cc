#include "coordinator/import/live/cutover.h"

#include <fmt/format.h>

#include <functional>
#include <future>
#include <utility>

#include "common/explanation.h"
#include "common/reasons/commands.h"
#include "common/strings.h"
#include "coordinator/import/live/binlog_events.h"
#include "coordinator/import/live/local_writes.h"
#include "coordinator/import/live/outline.h"
#include "coordinator/import/live/sequences.h"
#include "coordinator/remote/commands.h"
#include "coordinator/remote/scheduler.h"
#include "protocol/mariadb/events.h"

namespace skep::coordinator::live_import {
namespace {

/// Notices a busy source before the operator has waited for the checksums.
constexpr const char* kWatchForWrites = "DO SLEEP(2);\n";

constexpr const char* kEventsOfSource =
    "(SELECT EVENT_SCHEMA AS db, EVENT_NAME AS name, STATUS FROM information_schema.EVENTS) AS e";

Result<void> require_all_serving(const Members& members) {
  const auto serving = in_parallel(members, read_connections);
  for (std::size_t i = 0; i < members.size(); ++i) {
    if (!serving[i]) return not_serving(members[i], serving[i].error());
  }
  return {};
}

Result<void> check_unchanged(SqlSession& source, const ServerFacts& facts,
                             const SourcePosition& expected) {
  ASSIGN_OR_RETURN(const auto position, read_binlog_position(source, facts));
  if (position == expected) return {};
  return refusal(Reason::ImportSourceBusy,
                 "the source is still being written, so the cluster keeps following it",
                 {"Writes after the cutover would be lost.",
                  {"its position moved from " + expected.text() + " to " + position.text()},
                  {"Stop the applications, and run this on the source:",
                   "SET GLOBAL read_only = ON, GLOBAL event_scheduler = OFF;",
                   "Accounts with ALL PRIVILEGES on *.* can still write, so disconnect them. Then:",
                   "skep import cutover"}});
}

/// Replication has turned all events off. Those that the source has disabled must stay so.
Result<void> copy_disabled_events(SqlSession& source, const Member& member) {
  ASSIGN_OR_RETURN(const auto rows,
                   source.query(fmt::format("SELECT {} FROM {} WHERE STATUS = 'DISABLED'",
                                            protocol::kEventKey, kEventsOfSource)));
  std::vector<std::string> keys;
  for (const SqlRow& row : rows) keys.push_back(join(row, ""));
  return release_events(member.in_container, keys, false);
}

Result<void> compare_definitions(SqlSession& source, const Outline& ours, const Record& record) {
  ASSIGN_OR_RETURN(const auto theirs, read_source_outline(source));
  std::vector<std::string> differences = outline_differences(theirs, ours, record.databases);
  if (differences.empty()) return {};
  return refusal(
      Reason::ImportDataDiffers,
      "the definitions differ, so the cluster keeps following the source",
      {"Somebody changed them in the cluster, or on the source with sql_log_bin = 0. Or the two "
       "servers have other defaults for a statement that ran on both.",
       std::move(differences),
       {"Make them in the cluster as SHOW CREATE prints them on the source, and repeat the "
        "command.",
        "Or keep using the source, and start over after `skep import abort`."}});
}

/// What the cutover needs to know from the cluster, once that has the source's last transaction.
struct ClusterSide {
  Outline outline{};
  std::optional<LocalWrites> writes{};  // Since the comparison, if they are known.
  Rights rights{};
};

Result<ClusterSide> read_cluster_side(const Members& members, const Record& record) {
  // The members' definitions are compared with each other all the time, so one stands for all.
  auto outline = std::async(std::launch::async, read_member_outline, std::cref(members.front()));
  ClusterSide side;
  if (!record.rights.empty()) {
    ASSIGN_OR_RETURN(side.rights, read_rights(members));
  }
  if (record.comparison) {
    ASSIGN_OR_RETURN(side.writes, find_local_writes(members, record.comparison->own_gtid));
  }
  ASSIGN_OR_RETURN(side.outline, outline.get());
  return side;
}

/// Returns the tables that an earlier comparison no longer stands for.
Result<std::set<protocol::TableName>> list_rewritten_tables(SqlSession& source,
                                                            const LocalWrites& writes) {
  ASSIGN_OR_RETURN(const auto rows, source.query(protocol::list_tables_sql(), kLongTimeout));
  std::set<protocol::TableName> names;
  for (const auto& [name, table] : protocol::parse_tables(rows)) {
    if (writes.may_have_changed(name)) names.insert(name);
  }
  return names;
}

/// Compares what no earlier comparison stands for.
Result<Compared> compare_final_state(SqlSession& source, const ServerFacts& facts,
                                     const Members& members, const ClusterSide& cluster,
                                     const Record& record, const OnProgress& on_progress) {
  RETURN_IF_ERROR(compare_definitions(source, cluster.outline, record));
  ComparisonRequest request{
      .open_snapshots = [&] { return open_final_snapshots(members, record.source, facts); },
      .databases = record.databases};
  if (record.comparison) {
    ASSIGN_OR_RETURN(request.only,
                     list_rewritten_tables(source, cluster.writes.value_or(LocalWrites{})));
    if (request.only.empty()) return Compared{};
  }
  return compare_with_source(request, on_progress);
}

}  // namespace

Result<void> compare_in_use(const Members& members, Record& record, const Agents& agents,
                            const OnProgress& on_progress) {
  RETURN_IF_ERROR(require_all_serving(members));
  const Member& writer = members.front();
  // Whatever this one finds, the cutover must not rely on an earlier one.
  record.comparison.reset();
  RETURN_IF_ERROR(write_record(writer, record));
  Comparison comparison{.started_at = SystemClock().now().utc};
  ServerFacts facts;
  {
    ASSIGN_OR_RETURN(const auto member, writer.shared_session());
    ASSIGN_OR_RETURN(comparison.own_gtid, read_own_gtid(*member));
    ASSIGN_OR_RETURN(const auto source, writer.connect_to(record.source));
    ASSIGN_OR_RETURN(facts, read_settings(*source));
  }
  const auto open = [&] {
    return open_aligned_snapshots(members, record.source, facts, agents, on_progress);
  };
  ASSIGN_OR_RETURN(const auto compared, compare_with_source({.open_snapshots = open,
                                                             .is_source_in_use = true,
                                                             .databases = record.databases},
                                                            on_progress));
  comparison.tables = compared.tables;
  comparison.rows = compared.rows;
  record.comparison = comparison;
  return write_record(writer, record);
}

Result<FinalState> verify_final_state(const Members& members, Record& record, const Agents& agents,
                                      const OnProgress& on_progress) {
  RETURN_IF_ERROR(require_all_serving(members));
  const Member& writer = members.front();
  RETURN_IF_ERROR(
      on_progress("Checking that " + record.source.address() + " is no longer written"));
  ASSIGN_OR_RETURN(auto source, writer.connect_to(record.source));
  ASSIGN_OR_RETURN(const auto facts, read_settings(*source));
  FinalState state;
  ASSIGN_OR_RETURN(state.position, read_binlog_position(*source, facts));
  RETURN_IF_ERROR(source->send(kWatchForWrites));

  ASSIGN_OR_RETURN(const auto view, agents.observe());
  // Resuming after MariaDB's GTID was lost would take the operator's word that it is right.
  if (view && view->status.state == protocol::ImportState::PositionUnknown && !facts.is_mysql())
    return *view->problem;
  if (!view || view->problem)
    RETURN_IF_ERROR(start_following(members, record, agents, on_progress));
  const auto applied = SourcePosition::parse(view ? view->status.position : "");
  if (!view || view->problem || !applied || !applied->remainder_to(state.position).empty())
    RETURN_IF_ERROR(catch_up(agents, state.position, on_progress));
  ASSIGN_OR_RETURN(const auto cluster, read_cluster_side(members, record));
  state.changed_accounts = accounts_with_new_rights(record.rights, cluster.rights);
  state.earlier = record.comparison;
  state.misses_local_writes = record.comparison && !cluster.writes;
  RETURN_IF_ERROR(check_unchanged(*source, facts, state.position));

  RETURN_IF_ERROR(copy_sequences(*source, writer));
  RETURN_IF_ERROR(copy_disabled_events(*source, writer));
  const auto compared = compare_final_state(*source, facts, members, cluster, record, on_progress);
  // A firewall may have dropped the idle connection during a long comparison.
  if (!compared || compared->tables > 0) {
    ASSIGN_OR_RETURN(source, writer.connect_to(record.source));
  }
  ASSIGN_OR_RETURN(const auto final_facts, read_settings(*source));
  // This comes first, because a late write also explains a difference.
  RETURN_IF_ERROR(check_unchanged(*source, facts, state.position));
  ASSIGN_OR_RETURN(state.compared, compared);
  state.source_is_read_only = final_facts["read_only"] != "OFF";
  return state;
}

}  // namespace skep::coordinator::live_import
