// What the ledger says about outage recoveries (plan_recover.h), and which members must be stopped.
//
// A node that a recovery goes on without passes through these states:
//
//   pending      The operator named it as missing. If it returns before a bootstrap has begun, the
//                exclusion is dropped.
//   excluded     The cluster was bootstrapped without it, at Exclusion::diverged_at. It may have
//                other transactions above that seqno, so it is fenced: its member is kept stopped.
//   readmitted   Its position was not above that seqno, and it was allowed to join.
//
// is_excluded() is true in all three. The exclusion ends when the node is seen Synced.

#include "coordinator/policy/recovery/recovery_state.h"

#include <algorithm>

#include "coordinator/model/nodes/roster.h"
#include "coordinator/policy/bringup/gate_bootstrap.h"
#include "coordinator/policy/bringup/gate_join.h"

namespace skep::coordinator {

const Intent* open_recovery(const ClusterState& state) {
  return state.open(IntentKind::Recovery, NodeId());
}

const std::vector<NodeId>& excluded_nodes(const Intent& recovery) {
  return recovery.as<RecoveryIntent>().excluded;
}

std::optional<protocol::Position> divergence_point(const ClusterState& state,
                                                   const Intent& recovery) {
  // Even an interrupted attempt has assigned seqnos that mean something else on the excluded nodes.
  std::optional<protocol::Position> lowest;
  for (const Intent& entry : state.intents) {
    const auto* attempt = std::get_if<BootstrapIntent>(&entry.params);
    if (attempt == nullptr || attempt->epoch < intent_epoch(recovery) || !attempt->from) continue;
    if (!lowest || attempt->from->seqno < lowest->seqno) lowest = attempt->from;
  }
  if (!lowest) return std::nullopt;
  // If the bootstrap node was on a branch of its own (divergence.h), the histories split where that
  // branch began, which is further down.
  return state.find(fact::kLastCommonPosition).value_or(*lowest);
}

bool is_excluded_by_open_recovery(const ClusterState& state, const NodeId& node) {
  const Intent* open = open_recovery(state);
  return open != nullptr && is_listed(excluded_nodes(*open), node);
}

bool is_excluded(const ClusterState& state, const NodeId& node) {
  return state.has(fact::kExcluded.of(node));
}

bool is_readmitted(const ClusterState& state, const NodeId& node) {
  return is_excluded(state, node) && is_join_allowed(state, node);
}

bool is_fenced(const PolicyInput& input, const NodeState& node) {
  const ClusterState& state = input.state;
  // A Primary Component may have restored itself just as the recovery began. It then ends the
  // recovery, and stopping it would cause a second outage.
  if (is_primary(node)) return false;
  // After `skep down` there is no member to stop, and Docker is not running.
  if (!is_gate_open(state, fact::kQuorateGate)) return false;
  // A machine that never joined, or has left for good, has no position that matters.
  if (is_detached(state, node.name)) return false;
  // Excluded nodes that ran could restore their old view, and form a second Primary Component.
  if (is_excluded(state, node.name)) return !is_join_allowed(state, node.name);
  // Once the bootstrap node is chosen, the join gate decides who starts.
  const Epoch epoch = state.get(fact::kEpoch);
  const bool awaits_positions =
      !is_gate_open(state, fact::kBootstrapGate) && bootstrap_intent(state, epoch) == nullptr;
  if (!awaits_positions) return false;
  if (open_recovery(state) != nullptr) return true;
  // After a failed bootstrap, the member may wait forever for its last view. It would then block
  // the next attempt.
  const Intent* last = !state.has(fact::kStateUuid) ? nullptr : bootstrap_intent(state, epoch - 1);
  return last != nullptr && last->state == IntentState::Failed && last->node == node.name;
}

bool is_recovery_complete(const PolicyInput& input) {
  const Epoch epoch = input.state.get(fact::kEpoch);
  const bool done_in_epoch = std::ranges::any_of(input.state.intents, [&](const Intent& entry) {
    return entry.kind() == IntentKind::Recovery && entry.state == IntentState::Done &&
           intent_epoch(entry) == epoch;
  });
  return done_in_epoch && std::ranges::any_of(input.fleet.nodes, is_primary);
}

std::string describe_recovery(const Intent& intent) {
  const auto& [epoch, excluded] = intent.as<RecoveryIntent>();
  return "epoch " + std::to_string(epoch) +
         (excluded.empty() ? "" : " without " + join_names(excluded));
}

bool is_exclusion_pending(const ClusterState& state, const NodeId& node) {
  return is_excluded(state, node) && !state.get(fact::kExcluded.of(node)).diverged_at;
}

std::optional<protocol::SavedView> last_view(const PolicyInput& input, const NodeState& node) {
  const auto& reported = node.galera_findings().last_view;
  if (reported || open_recovery(input.state) == nullptr) return reported;
  return input.state.find(fact::kLastView.of(node.name));
}

bool is_primary(const NodeState& node) {
  return node.phase == Phase::Online && node.health && node.health->galera.answered &&
         node.health->galera.cluster_status == "Primary";
}

bool is_listed(const std::vector<NodeId>& nodes, const NodeId& node) {
  return std::ranges::find(nodes, node) != nodes.end();
}

}  // namespace skep::coordinator
