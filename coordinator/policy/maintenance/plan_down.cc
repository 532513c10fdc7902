// The ledger entries of `skep down`: its start, each member's final position, and its completion.
// stop_order.h decides which member stops when.
//
// A position is a state UUID and a seqno. The final positions raise the high-water mark, below
// which the next bootstrap refuses to start. They also show which member was the last one, and so
// has every row. That is what lets another machine be replaced while the cluster is down
// (removal.cc).
//
// The invariant is that the ledger calls the cluster stopped, or forgets its data, only after every
// node has confirmed its teardown or was uninstalled. Until then the next command finishes the
// `skep down` first.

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
    // The positions of the previous `skep down` remain true until a member starts.
    const bool members_have_run =
        is_gate_open(state, fact::kBootstrapGate) && !is_down_complete(state);
    if (members_have_run) {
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

/// Returns whether the member was told to stop, and has been seen stopped in this run. An agent
/// repeats its old reports, and the member may have run since one of those.
bool has_confirmed_stop(const NodeState& node) {
  const ReconcilerStatus* reconciler = node.reconciler(protocol::reconciler::kGalera);
  const bool stop_sent = node.spec.sent && node.spec.sent->galera.stopped;
  return stop_sent && reconciler != nullptr && node.observed_in_this_run(*reconciler) &&
         node.galera_findings().stopped;
}

/// Returns whether `position` is a point in the cluster's own history. A node that a recovery has
/// excluded may have used the same seqnos for other transactions. Its position could raise the
/// high-water mark above anything that the cluster has, so it counts only once it is readmitted.
bool is_in_cluster_history(const ClusterState& state, const NodeId& node,
                           const protocol::Position& position) {
  const bool diverged =
      state.get(fact::kExcluded.of(node)).diverged_at && !is_join_allowed(state, node);
  return position.uuid == state.get(fact::kStateUuid) && !diverged;
}

/// Records the position of a member that has stopped.
std::optional<Decision> record_stop(const PolicyInput& input) {
  const ClusterState& state = input.state;
  for (const NodeState& node : input.fleet.nodes) {
    if (!has_confirmed_stop(node)) continue;
    const auto& position = node.galera_findings().position;
    if (!position || !position->usable()) continue;
    if (state.get(fact::kStoppedPosition.of(node.name)) == *position) continue;
    Put put{{{fact::kStoppedPosition.of(node.name), *position}}};
    if (is_in_cluster_history(state, node.name, *position)) {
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

/// Drops the pinned UUID and the high-water mark, so that the next bootstrap may start empty. If a
/// node still had its data, nothing would protect that data any more.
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
  // A node that is missing from skep.yaml may still be running, and cannot be told to stop.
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
