// Decides how a member rejoins while an upgrade has left the cluster with two release series.
//
// A member that has missed too much needs an SST, a full copy from a donor, and a donor refuses
// that to another series. A member whose series no longer serves could therefore stay out forever,
// so it follows the serving members instead.
//
// The invariant is that data moves only to a newer series, because MariaDB does not support a
// downgrade of its files. A node goes back only if it has no database, and Skep leaves it to the
// operator to move one away.

#include "coordinator/policy/spec/mixed_series.h"

#include <fmt/format.h>

#include "common/explanation.h"
#include "common/reasons/operations.h"
#include "coordinator/model/nodes/report.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/policy/bringup/gate_join.h"
#include "coordinator/policy/spec/server_settings.h"

namespace skep::coordinator {
namespace {

/// Returns the settings of a serving member of another series. Returns null if there is none, or if
/// a member of the node's own series may be serving.
const protocol::ServerSettings* other_serving_series(const PolicyInput& input, const NodeId& node) {
  const ClusterState& state = input.state;
  const protocol::ServerSettings* found = nullptr;
  for (const NodeState& other : input.fleet.nodes) {
    if (other.name == node || other.arbitrator) continue;
    const protocol::ServerSettings& settings = node_settings(state, other.name);
    const bool serving = accepts_queries(other, state.get(fact::kStateUuid));
    if (settings.series != node_settings(state, node).series) {
      if (serving) found = &settings;
      continue;
    }
    // A change of series cannot be undone, so a member that cannot be probed counts as serving.
    const bool unknown =
        other.phase != Phase::Online || !other.health || other.health->galera.may_serve;
    if (serving || (unknown && is_member(state, other.name))) return nullptr;
  }
  return found;
}

bool has_no_database(const NodeState& node) {
  const ReconcilerStatus* galera = node.reconciler(protocol::reconciler::kGalera);
  return galera != nullptr && node.observed_in_this_run(*galera) &&
         node.galera_findings().no_database;
}

}  // namespace

std::vector<NodeId> preferred_donors(const PolicyInput& input, const NodeId& node) {
  if (input.state.facts.nodes_with(fact::kNodeSettings).empty()) return {};
  std::vector<NodeId> donors;
  bool mixed = false;
  for (const NodeState& other : input.fleet.nodes) {
    if (other.name == node || other.arbitrator) continue;
    if (node_settings(input.state, other.name).series == node_settings(input.state, node).series) {
      donors.push_back(other.name);
    } else {
      mixed = true;
    }
  }
  return mixed ? donors : std::vector<NodeId>{};
}

std::optional<Decision> follow_serving_series(const PolicyInput& input) {
  if (input.state.facts.nodes_with(fact::kNodeSettings).empty()) return std::nullopt;
  for (const NodeState& node : input.fleet.nodes) {
    const bool down = reports_member_down(node);
    const bool planned = input.state.get(fact::kMaintenance.of(node.name)) == Maintenance::Stopped;
    if (!down || planned || node.arbitrator) continue;
    const protocol::ServerSettings* serving = other_serving_series(input, node.name);
    if (serving == nullptr) continue;
    const std::string& own = node_settings(input.state, node.name).series;
    const bool would_downgrade_data =
        protocol::is_older_series(serving->series, own) && !has_no_database(node);
    if (would_downgrade_data) continue;
    return Decision{.entries = {Put{{{fact::kNodeSettings.of(node.name), *serving}}}},
                    .node = node.name,
                    .event = EventKind::SettingsChanged,
                    .message = fmt::format("moving to MariaDB {}, because no {} member is serving",
                                           serving->series, own)};
  }
  return std::nullopt;
}

std::optional<Error> check_donor_series(const PolicyInput& input, const NodeState& node) {
  const protocol::Report* crash = crash_loop_report(node);
  if (crash == nullptr || node.arbitrator || has_no_database(node)) return std::nullopt;
  const protocol::ServerSettings* serving = other_serving_series(input, node.name);
  const std::string& own = node_settings(input.state, node.name).series;
  if (serving == nullptr || protocol::is_older_series(own, serving->series)) return std::nullopt;
  return refusal(
      Reason::NoDonorOfSeries,
      fmt::format("{} cannot rejoin with MariaDB {}", node.name.value, own),
      {.cause = fmt::format("The serving members have {0} and cannot send it an SST. Without its "
                            "data, it returns to {0} and copies theirs. If it missed more writes "
                            "than they cache, raise galera.gcache before the next attempt.",
                            serving->series),
       .evidence = {headline(*crash)},
       .fix = {fmt::format("skep ssh {0} -- mv -T {1}/data {1}/data-{2}", node.name.value,
                           input.config.disk.mysql_path, own)}});
}

}  // namespace skep::coordinator
