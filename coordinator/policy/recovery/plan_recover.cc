// Starts, restarts and ends a recovery from a full outage. plan_recover.h describes the procedure.
//
// gate_recovery.cc and outage.cc decide whether one may start, and the usual bootstrap rules choose
// the node. This file keeps the ledger right in between. Its invariant: a node is excluded (left
// out, and checked before it rejoins) whenever the cluster may have gone on without it. An
// exclusion is pending until a bootstrap succeeds, and then records where the two histories part.

#include "coordinator/policy/recovery/plan_recover.h"

#include <algorithm>
#include <utility>

#include "coordinator/policy/bringup/gate_bootstrap.h"
#include "coordinator/policy/recovery/gate_recovery.h"
#include "coordinator/policy/recovery/outage.h"
#include "coordinator/policy/recovery/plan_quorum_recovery.h"
#include "coordinator/policy/recovery/recovery_state.h"

namespace skep::coordinator {
namespace {

/// Returns the transaction that starts a recovery without the nodes in `missing`.
///
/// The new epoch (bootstrap attempt number) makes all reported positions obsolete. Closing the
/// bootstrap gate and withdrawing the memberships keeps the members stopped while new ones are
/// read.
Decision start_recovery(const PolicyInput& input, const std::vector<NodeId>& missing,
                        std::string message) {
  const ClusterState& state = input.state;
  const Epoch epoch = state.get(fact::kEpoch) + 1;
  Put put{{{fact::kEpoch, epoch}, {fact::kBootstrapGate, kUnset}, {fact::kLastMember, kUnset}}};
  for (const NodeState& node : input.fleet.nodes) {
    const auto member = fact::kMember.of(node.name);
    // If a recovery is being restarted, kMember was already cleared.
    if (state.has(member)) {
      put.facts.set(fact::kMemberBeforeRecovery.of(node.name), state.get(member));
      // A member has had its forced SST. Without kMember, the old mark would demand another.
      put.facts.unset(fact::kForceSstEpoch.of(node.name));
    }
    put.facts.unset(member);
    put.facts.unset(fact::kJoinAllowed.of(node.name));
    // The node may have joined unobserved and have the newest rows, so it must be a candidate.
    if (is_readmitted(state, node.name)) put.facts.unset(fact::kExcluded.of(node.name));
    // Stopping the member deletes its saved view, which gate_recovery() needs for a second
    // `skep recover --missing`.
    put.facts.set(fact::kLastView.of(node.name), last_view(input, node));
  }
  for (const NodeId& node : missing) {
    // A node that is excluded twice keeps its first divergence point. The cluster's seqno may have
    // passed the node's since, and a later point would hide that it has rows of its own.
    const bool is_still_excluded = is_excluded(state, node) && !is_readmitted(state, node);
    if (!is_still_excluded) put.facts.set(fact::kExcluded.of(node), Exclusion{});
    put.facts.unset(fact::kMemberBeforeRecovery.of(node));
  }
  // Without the missing nodes, Consul and the swarm may need a new quorum too.
  put.facts.append(quorum_recovery_facts(input, missing, epoch));
  const Intent intent{.params = RecoveryIntent{epoch, missing}, .at = input.now.utc};
  return {.entries = {Begin{intent}, put},
          .event = EventKind::RecoveryStarted,
          .message = describe_recovery(intent) + ": " + std::move(message)};
}

/// Replaces the open recovery, whose bootstrap has not completed, with a new one.
Decision restart_recovery(const PolicyInput& input, const std::vector<NodeId>& missing,
                          const std::string& message) {
  const ClusterState& state = input.state;
  const Intent& open = *open_recovery(state);
  std::vector<Entry> entries{End::failed(open, message)};
  const Intent* bootstrap = bootstrap_intent(state, state.get(fact::kEpoch));
  if (bootstrap != nullptr && bootstrap->state == IntentState::Open) {
    entries.push_back(End::failed(*bootstrap, message));
  }
  Put exclusions{};
  const auto diverged_at = divergence_point(state, open);
  for (const NodeId& name : excluded_nodes(open)) {
    // An exclusion from an earlier recovery stays, with its divergence point.
    if (!is_exclusion_pending(state, name)) continue;
    if (diverged_at) {
      // The attempt may have committed. If this node bootstrapped next, the attempt's node would
      // look as if it were merely behind, and would rejoin by IST with different rows.
      exclusions.facts.set(fact::kExcluded.of(name), Exclusion{*diverged_at});
    } else if (!is_listed(missing, name)) {
      exclusions.facts.unset(fact::kExcluded.of(name));
    }
  }
  entries.push_back(std::move(exclusions));
  Decision decision = start_recovery(input, missing, message);
  decision.entries.insert(decision.entries.begin(), entries.begin(), entries.end());
  return decision;
}

}  // namespace

std::optional<Decision> begin_recovery(const PolicyInput& input) {
  const ClusterState& state = input.state;
  const Intent* open = open_recovery(state);
  if (input.request.kind() == RunKind::Recover) {
    const std::vector<NodeId>& missing = input.request.options<RecoverRequest>().missing;
    const bool is_already_open = open != nullptr && excluded_nodes(*open) == missing;
    if (is_already_open || !gate_recovery(input).open) return std::nullopt;
    return open == nullptr
               ? start_recovery(input, missing, "requested by the operator")
               : restart_recovery(input, missing, "the operator excluded " + join_names(missing));
  }
  // An automatic recovery never excludes a node. It compares all positions, so it gives up no data
  // and needs nobody's consent.
  if (open != nullptr || !is_gate_open(state, fact::kBootstrapGate)) return std::nullopt;
  if (!may_recover_unasked(input) || !needs_automatic_recovery(input)) return std::nullopt;
  return start_recovery(input, {}, "all nodes are online, but no member is Primary");
}

std::vector<Entry> force_recovery(const PolicyInput& input, const std::string& cause) {
  std::vector<Entry> entries = start_recovery(input, {}, cause).entries;
  for (const Intent& intent : input.state.intents) {
    const bool competes =
        intent.kind() == IntentKind::Recovery || intent.kind() == IntentKind::Bootstrap;
    if (competes && intent.state == IntentState::Open)
      entries.insert(entries.begin(), End::failed(intent, cause));
  }
  return entries;
}

std::optional<Decision> include_returned_nodes(const PolicyInput& input) {
  const ClusterState& state = input.state;
  const Intent* open = open_recovery(state);
  if (open == nullptr || is_gate_open(state, fact::kBootstrapGate)) return std::nullopt;
  // A node that is back may have the newest data, so take it in while the choice is still open.
  // After any attempt it is too late: even a failed one may have committed transactions.
  const bool bootstrapped_since = std::ranges::any_of(state.intents, [&](const Intent& entry) {
    return entry.kind() == IntentKind::Bootstrap && intent_epoch(entry) >= intent_epoch(*open);
  });
  if (bootstrapped_since) return std::nullopt;
  std::vector<NodeId> returned;
  std::vector<NodeId> still_missing;
  for (const NodeId& name : excluded_nodes(*open)) {
    const NodeState* node = input.fleet.find(name);
    const bool online = node != nullptr && node->phase == Phase::Online;
    (online ? returned : still_missing).push_back(name);
  }
  if (returned.empty()) return std::nullopt;
  return restart_recovery(input, still_missing,
                          join_names(returned) + " returned before the bootstrap");
}

std::optional<Decision> end_recovery(const PolicyInput& input) {
  const Intent* open = open_recovery(input.state);
  if (open == nullptr || !is_gate_open(input.state, fact::kBootstrapGate)) return std::nullopt;
  const std::string uuid = input.state.get(fact::kStateUuid);
  return Decision{.entries = {End::done(*open, uuid)},
                  .event = EventKind::RecoveryCompleted,
                  .message = "restored the Primary Component with state UUID " + uuid};
}

}  // namespace skep::coordinator
