#include "coordinator/health/database.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <utility>

#include "common/reasons/health.h"
#include "common/strings.h"

namespace skep::coordinator {
namespace {

/// Returns the fraction of `whole` that is not in `part`, or nullopt if `whole` is zero.
std::optional<double> remaining_fraction(std::uint64_t part, std::uint64_t whole) {
  if (whole == 0) return std::nullopt;
  return static_cast<double>(whole - std::min(part, whole)) / static_cast<double>(whole);
}

void add_rates(const protocol::RecentWork& work, DatabaseView& view) {
  if (work.period <= Duration{0}) return;
  const std::chrono::duration<double> period = work.period;
  view.queries_per_second = static_cast<double>(work.queries) / period.count();
  view.commits_per_second = static_cast<double>(work.commits) / period.count();
  view.conflicts_per_second = static_cast<double>(work.conflicts) / period.count();
  view.flow_control_paused = std::clamp(work.paused / period, 0.0, 1.0);
  view.buffer_pool_hit_ratio = remaining_fraction(work.page_misses, work.page_requests);
}

/// The server's own counters include Skep's probes, which would make an idle cluster look busy.
void leave_out_probes(const protocol::Workload& workload, DatabaseView& view) {
  if (workload.sessions) view.connections = workload.sessions->clients.value_or(view.connections);
  if (!workload.queries || workload.queries->recent_period <= Duration{0}) return;
  const std::chrono::duration<double> period = workload.queries->recent_period;
  view.queries_per_second = static_cast<double>(workload.queries->recent_calls) / period.count();
}

/// Applies the agent's limits again, because the node may be compromised.
void add_sessions(const protocol::SessionSummary& sessions, DatabaseView& view) {
  view.max_connections = sessions.max_connections;
  view.longest_transaction = sessions.longest_transaction;
  for (protocol::RunningStatement statement : sessions.statements) {
    if (view.statements.size() == protocol::kMaxRunningStatements) break;
    for (std::string* text :
         {&statement.user, &statement.database, &statement.state, &statement.text}) {
      *text = truncated(*text, protocol::kMaxStatementBytes);
    }
    view.statements.push_back(std::move(statement));
  }
}

}  // namespace

std::optional<DatabaseView> build_database_view(const NodeState& node, const Verdict& verdict) {
  const protocol::Workload* workload = current_workload(node);
  if (workload == nullptr) return std::nullopt;
  DatabaseView view{
      .connections = workload->connections,
      .running_threads = workload->running_threads,
      .slow =
          std::ranges::count(verdict.conditions, Reason::MemberSlow, &ActiveCondition::reason) > 0,
      .receive_queue = node.health->galera.load.receive_queue,
      .send_queue = node.health->galera.load.send_queue,
      .buffer_pool_used = remaining_fraction(workload->free_pages, workload->buffer_pool_pages),
      .ist_window = ist_window(*workload)};
  add_rates(workload->recent, view);
  leave_out_probes(*workload, view);
  if (workload->sessions) add_sessions(*workload->sessions, view);
  return view;
}

}  // namespace skep::coordinator
