// The ledger entries of `skep down`: its start, each member's final position, and its completion.

#include <algorithm>

#include "coordinator/policy/bringup/gate_join.h"
#include "coordinator/policy/bringup/positions.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/maintenance/stop_order.h"
#include "coordinator/policy/plan.h"
#include "coordinator/policy/recovery/data_differences.h"
#include "coordinator/policy/recovery/rebuild.h"

namespace skep::coordinator {
namespace {

/// An interrupted `skep down` continues with the options of the current command, so that data is
/// never wiped by a command that did not ask for it.
std::optional<Decision> begin_down(const PolicyInput& input) {
  const ClusterState& state = input.state;
  Put put;
  if (!is_down_in_progress(state)) {
    put.facts.set(fact::kDown, DownState::InProgress);
    // Keep the positions of the previous `skep down` if no member has started since.
    if (is_gate_open(state, fact::kBootstrapGate) && !is_down_complete(state)) {
      put.facts.unset(fact::kLastStoppedNode);
      put.facts.unset(fact::kLastStoppedPosition);
      put.facts.unset(fact::kLastMember);
      for (const NodeState& node : input.fleet.nodes) {
        put.facts.unset(fact::kStoppedPosition.of(node.name));
      }
    }
  }
  const auto set_option = [&](bool requested, Fact<bool> option) {
    if (requested != state.get(option)) put.facts.set(option, requested);
  };
  set_option(input.request.options<DownRequest>().wipe_data, fact::kDownWipesData);
  set_option(input.request.options<DownRequest>().purge, fact::kDownPurges);
  if (is_rebuild_pending(input)) {
    put.facts.append(begin_erasure(input));
    return Decision{.entries = {put},
                    .event = EventKind::RebuildStarted,
                    .message = "stopping the cluster to erase Docker, the swarm and Consul"};
  }
  if (put.facts.empty()) return std::nullopt;
  return Decision{
      .entries = {put}, .event = EventKind::DownStarted, .message = "stopping the cluster"};
}

/// Records the position of a member that has stopped.
std::optional<Decision> record_stop(const PolicyInput& input) {
  const ClusterState& state = input.state;
  for (const NodeState& node : input.fleet.nodes) {
    const ReconcilerStatus* reconciler = node.reconciler(protocol::reconciler::kGalera);
    const bool stopped = reconciler != nullptr && node.spec.sent &&
                         node.spec.sent->galera.stopped && node.observed_in_this_run(*reconciler) &&
                         node.galera_findings().stopped;
    if (!stopped) continue;
    const auto& position = node.galera_findings().position;
    if (!position || !position->usable()) continue;
    if (state.get(fact::kStoppedPosition.of(node.name)) == *position) continue;
    Put put{{{fact::kStoppedPosition.of(node.name), *position}}};
    // The seqno of an excluded node is not comparable until it has been readmitted.
    const bool diverged =
        state.get(fact::kExcluded.of(node.name)).diverged_at && !is_join_allowed(state, node.name);
    if (position->uuid == state.get(fact::kStateUuid) && !diverged) {
      const std::int64_t highest = state.get(fact::kHighestSeqno);
      put.facts.set(fact::kHighestSeqno, std::max(highest, position->seqno));
      // safe_to_bootstrap may be stale on a node that has not joined in this incarnation.
      const bool last_member =
          node.galera_findings().safe_to_bootstrap && is_member(state, node.name);
      if (last_member) put.facts.set(fact::kLastMember, node.name);
      const auto last = state.find(fact::kLastStoppedPosition);
      if (!last || position->seqno >= last->seqno) {
        put.facts.set(fact::kLastStoppedNode, node.name);
        put.facts.set(fact::kLastStoppedPosition, *position);
      }
    }
    return Decision{.entries = {put},
                    .node = node.name,
                    .event = EventKind::MemberStopped,
                    .message = "stopped cleanly at " + to_string(*position)};
  }
  return std::nullopt;
}

FactUpdates forget_wiped_data(const PolicyInput& input) {
  FactUpdates facts{
      {fact::kStateUuid, kUnset},       {fact::kHighestSeqno, kUnset},
      {fact::kLastStoppedNode, kUnset}, {fact::kLastStoppedPosition, kUnset},
      {fact::kLastMember, kUnset},      {fact::kWipedEpoch, input.state.get(fact::kEpoch)},
      {fact::kGroupEpoch, kUnset}};
  facts.append(record_differences(input.state, {}));
  facts.unset(fact::kRestoredBackup);
  for (const NodeState& node : input.fleet.nodes) {
    facts.unset(fact::kExcluded.of(node.name));
    facts.unset(fact::kPredatesRestore.of(node.name));
  }
  return facts;
}

std::optional<Decision> end_down(const PolicyInput& input, Tick started) {
  const ClusterState& state = input.state;
  if (!unlisted_node_names(input).empty()) return std::nullopt;
  if (stop_order(input, started).step != StopStep::Teardown) return std::nullopt;
  const bool all_torn_down = std::ranges::all_of(input.fleet.nodes, [&](const NodeState& node) {
    return is_unenrolled(state, node.name) || is_torn_down(node);
  });
  if (!all_torn_down) return std::nullopt;
  Put put{{{fact::kDown, DownState::Done},
           {fact::kDownWipesData, kUnset},
           {fact::kDownPurges, kUnset}}};
  if (state.get(fact::kDownPurges)) {
    put.facts.set(fact::kPurgedIncarnation, current_incarnation(state));
  }
  if (state.get(fact::kDownWipesData)) put.facts.append(forget_wiped_data(input));
  put.facts.append(end_erasure(input));
  return Decision{
      .entries = {put}, .event = EventKind::DownCompleted, .message = "all nodes are stopped"};
}

}  // namespace

std::optional<Decision> plan_down(const PolicyInput& input, Tick started) {
  // Resume first: a paused node does not tear down, and `skep resume` waits for the teardown.
  if (auto decision = plan_resume(input)) return decision;
  if (auto decision = begin_down(input)) return decision;
  if (auto decision = record_stop(input)) return decision;
  return end_down(input, started);
}

Put record_uninstall(const PolicyInput& input) {
  const std::vector<NodeId>& nodes = input.request.options<RecordRequest>().uninstalled;
  Put put;
  for (const NodeId& node : nodes) put.facts.set(fact::kUninstalled.of(node), true);
  const bool everywhere = std::ranges::all_of(input.fleet.nodes, [&](const NodeState& node) {
    return is_unenrolled(input.state, node.name) || std::ranges::count(nodes, node.name) > 0;
  });
  if (!everywhere) return put;
  // The uninstaller has torn down the nodes whose agents `skep down` could not reach.
  put.facts.set(fact::kDown, DownState::Done);
  put.facts.append(end_erasure(input));
  put.facts.set(fact::kPurgedIncarnation, current_incarnation(input.state));
  if (!input.request.options<RecordRequest>().wiped) return put;
  put.facts.append(forget_wiped_data(input));
  put.facts.unset(fact::kQuorumRecovery);  // The Raft state is gone too.
  return put;
}

}  // namespace skep::coordinator
