// What must the ledger (the coordinator's database) record next?
//
// next_decision() lists all steps. This file also has the small ones, and the two guards of the
// cluster's history: the high-water mark and check_history(). Nodes act only on what the ledger
// says, so each step is recorded before it takes effect, and is found again after a crash.
//
// - An incarnation lasts from one start of the cluster to the next `skep down`. Gates (points at
//   which nodes wait for each other) and memberships store the incarnation in which they were
//   reached, so a new incarnation resets them all at once.
// - An epoch is the number of a Galera bootstrap attempt (bringup/plan_bootstrap.cc).
// - An intent records an action from before its start until its result is known.
// - A server is a node that votes in Consul and manages the swarm.
// - An excluded node is one that an outage recovery went on without (recovery/plan_recover.h).

#include "coordinator/policy/plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "common/explanation.h"
#include "common/reasons/galera.h"
#include "common/reasons/health.h"
#include "common/reasons/policy.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/model/nodes/servers.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/model/swarm_kind.h"
#include "coordinator/policy/bringup/creation.h"
#include "coordinator/policy/bringup/gate_bootstrap.h"
#include "coordinator/policy/bringup/gate_join.h"
#include "coordinator/policy/bringup/gate_quorate.h"
#include "coordinator/policy/bringup/plan_bootstrap.h"
#include "coordinator/policy/bringup/plan_disk.h"
#include "coordinator/policy/maintenance/drain.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/maintenance/permit.h"
#include "coordinator/policy/maintenance/server_roles.h"
#include "coordinator/policy/maintenance/stop_order.h"
#include "coordinator/policy/recovery/plan_quorum_recovery.h"
#include "coordinator/policy/recovery/plan_recover.h"
#include "coordinator/policy/recovery/rebuild.h"
#include "coordinator/policy/recovery/recovery_state.h"
#include "coordinator/policy/recovery/restore.h"
#include "coordinator/policy/security/revocation.h"
#include "coordinator/policy/security/security_settings.h"
#include "coordinator/policy/spec/engine_version.h"
#include "coordinator/policy/spec/mixed_series.h"
#include "coordinator/policy/spec/server_settings.h"
#include "coordinator/policy/swarm/swarm.h"

namespace skep::coordinator {
namespace {

/// Starts a new incarnation after `skep down`. Also does so if the swarm was dismantled, either
/// by hand or in a `skep down` that this copy of the ledger is too old to know about.
std::optional<Decision> begin_incarnation(const PolicyInput& input) {
  const ClusterState& state = input.state;
  const bool gone = input.request.brings_up() && is_swarm_gone(input);
  if (!is_down_complete(state) && !gone) return std::nullopt;
  const std::uint64_t incarnation = current_incarnation(state) + 1;
  // The new epoch makes every node report its position again before Galera is bootstrapped.
  Put put{{{fact::kDown, kUnset},
           {fact::kIncarnation, incarnation},
           {fact::kIncarnationBaseGeneration, state.get(fact::kGeneration)},
           {fact::kSwarmId, kUnset},
           {fact::kNetworkId, kUnset},
           {fact::kEpoch, state.get(fact::kEpoch) + 1}}};
  for (const NodeState& node : input.fleet.nodes) {
    // The permission to join ends here. The node may have used it unobserved and have the newest
    // rows, so it must be a candidate for the bootstrap.
    if (is_readmitted(state, node.name)) put.facts.unset(fact::kExcluded.of(node.name));
  }
  // If the demotion of one of two servers was interrupted, Consul still needs both votes.
  if (input.fleet.nodes.size() == 2) {
    for (const NodeState& node : input.fleet.nodes) {
      const bool takes_part =
          state.has(fact::kAgentKey.of(node.name)) && !is_detached(state, node.name);
      if (takes_part && !node.server) put.facts.set(fact::kServer.of(node.name), true);
    }
  }
  // If only the swarm is gone, Consul still has its quorum.
  if (gone && first_server_at(input, protocol::Stage::Quorate) != nullptr) {
    put.facts.set(fact::kQuorateGate, incarnation);
  }
  return Decision{.entries = {std::move(put)},
                  .event = EventKind::IncarnationStarted,
                  .message = gone ? "the swarm's state is gone; creating it again"
                                  : "starting the stopped cluster"};
}

std::optional<Decision> open_quorate_gate(const PolicyInput& input) {
  if (is_gate_open(input.state, fact::kQuorateGate) || !gate_quorate(input).open)
    return std::nullopt;
  const Put put{{{fact::kQuorateGate, current_incarnation(input.state)},
                 {fact::kSwarmKind, swarm_kind(input.config, input.state.facts)}}};
  return Decision{.entries = {put},
                  .event = EventKind::GateOpened,
                  .message = "all " + std::to_string(count_servers(input.fleet.nodes)) +
                             " Consul servers are ready to start"};
}

std::optional<Decision> plan_swarm(const PolicyInput& input) {
  return swarm_policy(input).plan_creation(input);
}

/// Returns whether an edit of skep.yaml made the creator a worker, which cannot create networks.
bool was_demoted(const PolicyInput& input, const Intent* creation) {
  if (creation == nullptr || creation->state != IntentState::Open) return false;
  const NodeState* creator = input.fleet.find(creation->node);
  return creator != nullptr && !creator->server;
}

/// Chooses one server to create the overlay network, and later records the network's ID.
std::optional<Decision> plan_network(const PolicyInput& input) {
  const ClusterState& state = input.state;
  const Intent* creation = state.intent(NetworkCreateIntent{current_incarnation(state)});
  if (needs_new_intent(input, creation) || was_demoted(input, creation)) {
    if (!swarm_policy(input).is_created(state)) return std::nullopt;
    const NodeState* creator = first_server_at(input, protocol::Stage::Swarmed);
    if (creator == nullptr) return std::nullopt;
    return begin_creation(input, NetworkCreateIntent{current_incarnation(state)},
                          EventKind::NetworkCreateStarted, *creator,
                          "creating the overlay network");
  }
  if (creation->state != IntentState::Open) return std::nullopt;
  const NodeState* creator = input.fleet.find(creation->node);
  if (creator == nullptr) return std::nullopt;
  const std::string id = creator->network_findings().network_id;
  const ReconcilerStatus* reconciler = creator->reconciler(protocol::reconciler::kNetwork);
  // An agent repeats old reports, which may name the network of an earlier incarnation. A non-empty
  // `id` comes from `reconciler`, so that is not null.
  if (id.empty() || !creator->observed_in_this_run(*reconciler)) return std::nullopt;
  return Decision{.entries = {Put{{{fact::kNetworkId, id}}}, End::done(*creation, id)},
                  .node = creation->node,
                  .event = EventKind::GateOpened,
                  .message = "created the overlay network"};
}

std::optional<Decision> begin_quorum_recovery(const PolicyInput& input) {
  return swarm_policy(input).plan_quorum_recovery(input);
}

/// Excluded nodes that return together can restore their own last view. That forms a second
/// Primary Component with the same state UUID, which must not count as the cluster.
///
/// The UUID cannot tell the two apart, so this looks for a node that is not excluded and has the
/// same view (Galera's numbered list of members). `node` must have a health sample.
bool is_in_separate_primary(const PolicyInput& input, const NodeState& node) {
  const ClusterState& state = input.state;
  if (!is_excluded(state, node.name) || is_join_allowed(state, node.name)) return false;
  const protocol::GaleraSample& own = node.health->galera;
  return std::ranges::none_of(input.fleet.nodes, [&](const NodeState& other) {
    return !is_excluded(state, other.name) && is_synced(other, own.state_uuid) &&
           other.health->galera.view == own.view && other.health->galera.size == own.size;
  });
}

/// Records the nodes that have joined. A member may restart without asking, and loses the marks
/// that kept its data apart, so it must have been seen in this cluster's Primary Component.
std::optional<Decision> record_members(const PolicyInput& input) {
  if (!is_gate_open(input.state, fact::kBootstrapGate)) return std::nullopt;
  const std::string& uuid = input.state.get(fact::kStateUuid);
  const Membership members = membership(input.fleet, uuid);
  Put put;
  std::string names;
  auto missing = std::ranges::count_if(
      input.fleet.nodes, [&](const NodeState& node) { return !is_member(input.state, node.name); });
  for (const NodeState& node : input.fleet.nodes) {
    const bool joined = is_synced(node, uuid) || is_arbitrating(node, members);
    const bool was_sent_spec = node.spec.first_generation != 0;
    if (!was_sent_spec || !joined || is_in_separate_primary(input, node)) continue;
    if (is_member(input.state, node.name)) continue;
    // A joiner can become Synced while it is being stopped for its removal.
    if (input.state.has(fact::kHasLeft.of(node.name))) continue;
    put.facts.set(fact::kMember.of(node.name), current_incarnation(input.state));
    put.facts.unset(fact::kExcluded.of(node.name));
    put.facts.unset(fact::kMemberBeforeRecovery.of(node.name));
    put.facts.unset(fact::kNeverJoined.of(node.name));
    put.facts.unset(fact::kPredatesRestore.of(node.name));
    if (--missing == 0) put.facts.set(fact::kFormedEpoch, input.state.get(fact::kEpoch));
    names += (names.empty() ? "" : ", ") + node.name.value;
  }
  if (put.facts.empty()) return std::nullopt;
  return Decision{
      .entries = {put}, .event = EventKind::MemberJoined, .message = names + " joined the cluster"};
}

/// Gives the next node its turn to join (bringup/gate_join.h), if a Synced member can be its donor.
std::optional<Decision> begin_join(const PolicyInput& input) {
  if (!is_gate_open(input.state, fact::kBootstrapGate)) return std::nullopt;
  const std::string& uuid = input.state.get(fact::kStateUuid);
  const Membership now = membership(input.fleet, uuid);
  const bool has_donor = now.highest_seqno >= 0;
  const NodeState* next = has_donor ? next_joiner(input) : nullptr;
  if (next == nullptr || is_join_allowed(input.state, next->name)) return std::nullopt;
  const Incarnation incarnation = current_incarnation(input.state);
  return Decision{.entries = {Put{{{fact::kJoinAllowed.of(next->name), incarnation},
                                   {fact::kPredatesRestore.of(next->name), kUnset},
                                   {fact::kNeverJoined.of(next->name), kUnset}}}},
                  .node = next->name,
                  .event = EventKind::JoinStarted,
                  .message = "joining the cluster"};
}

/// Returns why the holder's permit is to be revoked, or "".
std::string describe_permit_end(const PolicyInput& input, const NodeState& holder) {
  if (has_finished_with_permit(input, holder)) return "the node is serving again";
  if (has_failed_with_permit(holder)) return "the member cannot start";
  return is_permit_stale(input, holder) ? "the node had already used this permit number" : "";
}

/// Revokes, releases or grants the permit, which lets one node at a time make a disruptive change.
///
/// Revoking and releasing are separate steps. Until the holder acknowledges the revocation, it may
/// still begin a restart, and a second node that restarted with it could cost the quorum.
std::optional<Decision> plan_permits(const PolicyInput& input) {
  for (const Intent& intent : input.state.intents) {
    if (intent.kind() != IntentKind::Permit || intent.state != IntentState::Open) continue;
    const NodeState* holder = input.fleet.find(intent.node);
    if (holder == nullptr) continue;
    const bool revoked = is_permit_revoked(input.state, intent.node);
    if (std::string cause = describe_permit_end(input, *holder); !revoked && !cause.empty()) {
      return Decision{
          .entries = {Put{{{fact::kRevokedPermit, input.state.get(fact::kLastPermit)}}}},
          .node = intent.node,
          .event = EventKind::PermitRevoked,
          .message = std::move(cause)};
    }
    if (!revoked || !has_acked_revocation(*holder)) continue;
    return Decision{.entries = {End::done(intent, "released")},
                    .node = intent.node,
                    .event = EventKind::PermitReleased,
                    .message = "the node acknowledged the revocation"};
  }
  const NodeState* next = next_permit_holder(input);
  if (next == nullptr) return std::nullopt;
  // An agent accepts each number once, and a restored ledger may not know the last one. The
  // generation is a safe lower bound, because it is raised above any that an agent has seen.
  const std::uint64_t number =
      std::max(input.state.get(fact::kLastPermit), input.state.get(fact::kGeneration)) + 1;
  const ReconcilerStatus* reconciler = permit_requester(*next);
  const Intent intent{.node = next->name,
                      .params = PermitIntent{number, reconciler->report.reconciler},
                      .at = input.now.utc};
  Put put{{{fact::kLastPermit, number}}};
  if (needs_drain_for_permit(input, *next)) {
    put.facts.set(fact::kDrainedPermit, number);
    put.facts.set(fact::kPermitDrainTask, 0U);
  }
  return Decision{
      .entries = {std::move(put), Begin{intent}},
      .node = next->name,
      .event = EventKind::PermitGranted,
      .message = reconciler->report.reconciler.value + ": " + reconciler->report.message};
}

/// Until a UUID is pinned, only the bootstrap node may be Primary. This check uses health samples:
/// a node that waits for a permit to restart Docker may never report its position.
std::optional<Error> check_unknown_primary(const PolicyInput& input) {
  const NodeId bootstrap_node = bootstrap_history(input.state).last_bootstrap_node;
  for (const NodeState& node : input.fleet.nodes) {
    if (node.phase != Phase::Online || !node.health || node.name == bootstrap_node) continue;
    const protocol::GaleraSample& sample = node.health->galera;
    if (sample.state != "Synced" || sample.cluster_status != "Primary") continue;
    return refusal(Reason::UnknownPrimary, describe_unknown_primary(node.name, sample.state_uuid));
  }
  return std::nullopt;
}

}  // namespace

std::optional<Decision> next_decision(const PolicyInput& input) {
  // In bring-up order. The first step that has something to record wins, and the list then starts
  // again. A step thus runs only when all before it are up to date: for example, a node that has
  // returned is readmitted before a bootstrap could begin without it.
  static constexpr std::array kSteps{plan_resume,
                                     record_security_settings,
                                     begin_incarnation,
                                     apply_settings_while_stopped,
                                     end_disk_grant,
                                     pin_engine_version,
                                     open_quorate_gate,
                                     plan_swarm,
                                     plan_network,
                                     begin_recovery,
                                     include_returned_nodes,
                                     begin_quorum_recovery,
                                     end_quorum_recovery,
                                     raise_epoch,
                                     begin_bootstrap,
                                     end_bootstrap,
                                     end_recovery,
                                     record_members,
                                     end_rebuild,
                                     follow_serving_series,
                                     plan_server_roles,
                                     begin_join,
                                     plan_revocation,
                                     plan_permits,
                                     plan_permit_drain};
  for (const auto& step : kSteps) {
    if (auto decision = step(input)) return decision;
  }
  return std::nullopt;
}

std::optional<Decision> plan_high_water_mark(const PolicyInput& input) {
  const std::string& uuid = input.state.get(fact::kStateUuid);
  std::int64_t best = -1;
  for (const NodeState& node : input.fleet.nodes) {
    // The seqnos of another history or branch would demand data that this cluster never had.
    if (!is_synced(node, uuid) || is_in_separate_primary(input, node)) continue;
    best = std::max(best, node.health->galera.last_committed);
  }
  if (best <= input.state.get(fact::kHighestSeqno)) return std::nullopt;
  return Decision{.entries = {Put{{{fact::kHighestSeqno, best}}}}};
}

std::optional<Error> check_history(const PolicyInput& input) {
  const std::string& uuid = input.state.get(fact::kStateUuid);
  if (uuid.empty()) return check_unknown_primary(input);
  // A restore has pinned its new UUID, while members may still be running with the old one.
  if (awaits_restored_bootstrap(input.state)) return std::nullopt;
  for (const NodeState& node : input.fleet.nodes) {
    if (node.phase != Phase::Online || !node.health) continue;
    const protocol::GaleraSample& sample = node.health->galera;
    // A joiner reports Primary shortly before it has a state UUID (galera.md 1.5).
    if (sample.state_uuid.empty() || predates_restore(input.state, node.name)) continue;
    const bool claims_quorum = sample.answered && sample.cluster_status == "Primary";
    if (claims_quorum && sample.state_uuid != uuid) {
      return refusal(Reason::MemberUuidMismatch,
                     describe_uuid_mismatch(node.name, sample.state_uuid, uuid));
    }
  }
  const std::int64_t best = membership(input.fleet, uuid).highest_seqno;
  const std::int64_t highest = input.state.get(fact::kHighestSeqno);
  // Galera can restore a cluster from a member that lagged, with the right UUID and no error
  // (galera.md 10.5). The seqno then falls below the mark. The margin allows for the case that the
  // member that set the mark is gone, and the others are still applying its last write sets.
  const bool went_backwards = best >= 0 && best + kMaxServingLag < highest;
  if (went_backwards) {
    return refusal(
        Reason::CommittedRowsLost,
        fmt::format("committed transactions are missing: the cluster is at seqno {}, but {} was "
                    "committed. Stop all writes and investigate before changing anything",
                    best, highest));
  }
  return std::nullopt;
}

}  // namespace skep::coordinator
