// Is the cluster in a full outage that Galera will not end by itself, and who has to end it?
//
// In a full outage, no member is in a Primary Component (the part of a cluster that accepts
// writes). Each member saves its last view, the list of that component's members. Galera restores
// the component when all of them are back with that view (pc.recovery, galera.md 2.1).
//
// A recovery stops all members, so one that starts too early interrupts a cluster that was about to
// return. These rules therefore wait, and count doubt as "no outage". They do not choose the data:
// the bootstrap rules (bringup/gate_bootstrap.cc) do, however the recovery began.

#include "coordinator/policy/recovery/outage.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "common/explanation.h"
#include "common/reasons/policy.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/model/nodes/servers.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/maintenance/stop_order.h"
#include "coordinator/policy/recovery/gate_recovery.h"
#include "coordinator/policy/recovery/recovery_state.h"

namespace skep::coordinator {
namespace {

/// Returns whether the node has finished examining its member since it ceased to be Primary. An
/// earlier report may show a view that is gone, or lack one that was saved since.
bool has_checked_saved_view(const NodeState& node) {
  const ReconcilerStatus* galera = node.reconciler(protocol::reconciler::kGalera);
  if (galera == nullptr || !node.history.non_primary_since) return false;
  const bool has_result = galera->report.state != protocol::ReconcilerState::Pending &&
                          galera->report.state != protocol::ReconcilerState::Working;
  return has_result && galera->observed_at >= *node.history.non_primary_since;
}

/// Returns whether Galera may still restore a Primary Component. That requires a saved view that
/// all of its members still have. Also true while a node has not checked.
bool may_restore_primary(const PolicyInput& input) {
  std::map<protocol::SavedView, std::size_t> holders;  // How many nodes have each view.
  for (const NodeState& node : input.fleet.nodes) {
    if (is_detached(input.state, node.name)) continue;
    // A node that has not joined since the last bootstrap does not start MariaDB.
    const bool is_held_back = node.spec.sent && !node.spec.sent->galera.run;
    if (node.arbitrator || is_held_back) continue;
    if (!has_checked_saved_view(node)) return true;
    if (const auto& view = node.galera_findings().restorable_view) ++holders[*view];
  }
  return std::ranges::any_of(holders,
                             [](const auto& entry) { return entry.first.members == entry.second; });
}

/// Returns whether the node has been online and not Primary for `timeout`. A running member counts
/// as having reached `required_stage`, because an earlier reconciler may be waiting for it.
bool is_long_non_primary(const NodeState& node, Tick now, Duration timeout = kPrimaryRestoreTimeout,
                         protocol::Stage required_stage = protocol::Stage::Networked) {
  if (node.phase != Phase::Online || !node.health || is_primary(node)) return false;
  const bool reached =
      verified_stage(node, true) >= required_stage || node.health->galera.container_running;
  if (!reached || !node.history.non_primary_since) return false;
  // Time spent offline does not count, because the member may have been Primary meanwhile.
  const bool was_watched_throughout = now - node.phase_since >= timeout;
  return was_watched_throughout && now - *node.history.non_primary_since >= timeout;
}

/// Returns whether the node is offline and we have stopped waiting for it.
bool is_unreachable(const NodeState& node, Tick now) {
  return node.phase != Phase::Online && stuck_error(node, now);
}

/// Without a quorum of servers Consul has no leader, so no node gets beyond `prepared`.
protocol::Stage highest_reachable_stage(const Fleet& fleet, Tick now) {
  std::vector<NodeId> unreachable;
  for (const NodeState& node : fleet.nodes) {
    if (is_unreachable(node, now)) unreachable.push_back(node.name);
  }
  return surviving_servers(fleet.nodes, unreachable).has_quorum() ? protocol::Stage::Networked
                                                                  : protocol::Stage::Prepared;
}

/// Returns how far an operation has taken a single-node cluster out of service.
Maintenance only_member_maintenance(const PolicyInput& input) {
  if (input.fleet.nodes.size() != 1) return Maintenance::None;
  return input.state.get(fact::kMaintenance.of(input.fleet.nodes.front().name));
}

}  // namespace

std::optional<Error> check_outage(const PolicyInput& input) {
  const ClusterState& state = input.state;
  const bool should_be_serving =
      is_gate_open(state, fact::kBootstrapGate) && open_recovery(state) == nullptr;
  if (!should_be_serving) return std::nullopt;
  // It is an outage only if every node has either waited in vain, or is unreachable.
  std::vector<NodeId> waiting;
  std::vector<NodeId> unreachable;
  std::string why;
  const Tick now = input.now.tick;
  const protocol::Stage required_stage = highest_reachable_stage(input.fleet, now);
  for (const NodeState& node : input.fleet.nodes) {
    if (is_paused(state, node.name) && !is_primary(node)) continue;
    if (is_detached(state, node.name)) continue;
    // An agent that rejects this ledger sends no samples, but its member may be serving.
    if (node.refused && node.hello) return std::nullopt;
    if (is_long_non_primary(node, now, kPrimaryRestoreTimeout, required_stage)) {
      waiting.push_back(node.name);
    } else if (is_unreachable(node, now)) {
      unreachable.push_back(node.name);
      why += (why.empty() ? "" : ", ") + describe_node(node);
      if (node.refused) why += ": " + one_line(node.refused->message);
    } else {
      return std::nullopt;  // This node is Primary, or may still become so.
    }
  }
  // If we reach no node at all, the cluster may be well and the coordinator cut off.
  if (waiting.empty()) return std::nullopt;
  if (const std::string names = paused_node_names(input); !names.empty()) {
    return refusal(Reason::OutageNodePaused,
                   fmt::format("no member is Primary: {0} cannot continue without {1} (paused). "
                               "Run `skep resume {1}`",
                               join_names(waiting), names));
  }
  const ProviderCapabilities provider = input.config.capabilities;
  // An unlisted node blocks both automatic and manual recovery.
  const std::string unlisted = unreachable.empty() ? unlisted_node_names(input) : "";
  if (!unlisted.empty()) {
    return refusal(
        Reason::OutageNodeNotInConfig,
        fmt::format(
            "no member is Primary, and {} may have the newest data but is not in {}. Add "
            "it back and run `skep up`, or, if it is permanently lost and powered off, `{}`",
            unlisted, input.config.path, recover_command(provider, unlisted)));
  }
  if (unreachable.empty()) {
    if (may_recover_unasked(input)) return std::nullopt;
    return refusal(Reason::RecoveryRequired,
                   "no member is Primary, and Galera cannot restore the cluster on its own. Run "
                   "`skep recover` to bootstrap from the highest position");
  }
  return refusal(
      Reason::OutageNodeUnreachable,
      fmt::format("no member is Primary: {} cannot continue without {} ({}). Bring the missing "
                  "nodes back. If they are permanently lost and powered off, run `{}`",
                  join_names(waiting), join_names(unreachable), why,
                  recover_command(provider, join_names(unreachable))));
}

bool may_recover_unasked(const PolicyInput& input) {
  return input.config.recover == RecoveryMode::Automatic ||
         only_member_maintenance(input) >= Maintenance::Stopped;
}

bool needs_automatic_recovery(const PolicyInput& input) {
  // A recovery must stop every member and read its position. It could do neither on these nodes.
  if (!paused_node_names(input).empty() || !unlisted_node_names(input).empty()) return false;
  // An operation has stopped the only member on purpose. That is no outage until it is to start
  // again. It then has no cluster to join, so it needs a bootstrap without any wait.
  if (const Maintenance maintenance = only_member_maintenance(input);
      maintenance >= Maintenance::Stopped) {
    if (maintenance != Maintenance::Starting) return false;
    const NodeState& node = input.fleet.nodes.front();
    const bool exited = reports_member_down(node);
    if (exited && node.galera_findings().stopped) return true;
  }
  const bool may_restore = may_restore_primary(input);
  const Duration timeout = may_restore ? kPrimaryRestoreTimeout : kUnrestorableViewTimeout;
  const bool all_non_primary = std::ranges::all_of(input.fleet.nodes, [&](const NodeState& node) {
    if (is_detached(input.state, node.name)) return true;
    // While a component forms, nodes briefly report different views. That looks as if no view could
    // be restored, and a recovery would stop the members just as they become Primary.
    const bool view_stable = may_restore || input.now.tick - node.history.view_since >= timeout;
    return view_stable && is_long_non_primary(node, input.now.tick, timeout);
  });
  return all_non_primary;
}

}  // namespace skep::coordinator
