#include "coordinator/policy/plan.h"

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "common/explanation.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/servers.h"
#include "coordinator/model/serving.h"
#include "coordinator/policy/gate_bootstrap.h"
#include "coordinator/policy/gate_join.h"
#include "coordinator/policy/gate_network.h"
#include "coordinator/policy/gate_quorate.h"
#include "coordinator/policy/gate_swarm.h"
#include "coordinator/policy/pause.h"
#include "coordinator/policy/permit.h"
#include "coordinator/policy/plan_bootstrap.h"
#include "coordinator/policy/plan_disk.h"
#include "coordinator/policy/plan_quorum_recovery.h"
#include "coordinator/policy/plan_recover.h"
#include "coordinator/policy/stop_order.h"

namespace skep::coordinator {
namespace {

/// Of this round; also where whoever had begun is gone before it was done.
bool needs_new_intent(const PolicyInput& input, const Intent* creation) {
  return creation == nullptr || (creation->state == IntentState::Open && is_gone(input, creation->node));
}

Decision begin_creation(const PolicyInput& input, const IntentParams& params, EventKind event,
                        const NodeState& node, std::string message) {
  const Intent intent{.node = node.name, .params = params, .at = input.now.utc};
  std::vector<Entry> entries;
  if (const Intent* before = input.state.intent(params)) {
    entries.push_back(End::failed(*before, "begun by " + node.name.value));
  }
  entries.push_back(Begin{intent});
  return {.entries = std::move(entries),
          .node = node.name,
          .event = event,
          .message = std::move(message)};
}

/// After a `down` everything above the engine is made anew, and the database asks for a new census.
/// So it is where every manager has left the swarm: by hand, or in a `down` that this copy of the
/// ledger is too old to know of.
std::optional<Decision> begin_incarnation(const PolicyInput& input) {
  const ClusterState& state = input.state;
  const bool gone = input.request.brings_up() && is_swarm_gone(input);
  if (!is_down_complete(state) && !gone) return std::nullopt;
  const std::uint64_t incarnation = current_incarnation(state) + 1;
  Put put{{{fact::kDown, kUnset},
           {fact::kIncarnation, incarnation},
           {fact::kIncarnationBaseGeneration, state.get(fact::kGeneration)},
           {fact::kSwarmId, kUnset},
           {fact::kNetworkId, kUnset},
           {fact::kEpoch, state.get(fact::kEpoch) + 1}}};
  for (const NodeState& node : input.fleet.nodes) {
    if (is_readmitted(state, node.name)) put.facts.unset(fact::kExcluded.of(node.name));
  }
  // Consul was not taken off with the swarm: its servers have found one another.
  if (gone && choose_swarm_initializer(input) != nullptr) {
    put.facts.set(fact::kQuorateGate, incarnation);
  }
  return Decision{.entries = {std::move(put)},
                 .event = EventKind::IncarnationStarted,
                 .message = gone
                                ? "no manager is in the swarm any more; the layers are put on again"
                                : "the layers were taken off; they are put on again"};
}

std::optional<Decision> open_quorate_gate(const PolicyInput& input) {
  if (is_gate_open(input.state, fact::kQuorateGate) || !gate_quorate(input).open)
    return std::nullopt;
  return Decision{.entries = {Put{{{fact::kQuorateGate, current_incarnation(input.state)}}}},
                 .event = EventKind::GateOpened,
                 .message = "quorate: all " +
                            std::to_string(server_count(input.fleet.nodes.size())) +
                            " first Consul servers are prepared"};
}

std::optional<Decision> plan_swarm(const PolicyInput& input) {
  const ClusterState& state = input.state;
  const Intent* creation = state.intent(SwarmInitIntent{current_incarnation(state)});
  if (needs_new_intent(input, creation)) {
    const NodeState* creator = choose_swarm_initializer(input);
    if (creator == nullptr) return std::nullopt;
    return begin_creation(input, SwarmInitIntent{current_incarnation(state)},
                           EventKind::SwarmInitStarted, *creator,
                           "the first manager that is quorate");
  }
  if (creation->state != IntentState::Open) return std::nullopt;
  const NodeState* creator = input.fleet.find(creation->node);
  if (creator == nullptr || !creator->is_ready(protocol::reconciler::kSwarm)) return std::nullopt;
  const std::string id = creator->swarm_findings().cluster_id;
  if (id.empty()) return std::nullopt;
  return Decision{.entries = {Put{{{fact::kSwarmId, id}}}, End::done(*creation, id)},
                 .node = creation->node,
                 .event = EventKind::GateOpened,
                 .message = "swarmed: " + creation->node.value + " made the swarm " + id};
}

/// It has begun to create the overlay, which only managers can, and skep.yaml names others by now.
bool was_demoted(const PolicyInput& input, const Intent* creation) {
  if (creation == nullptr || creation->state != IntentState::Open) return false;
  const auto& nodes = input.fleet.nodes;
  const auto workers = std::span(nodes).subspan(server_count(nodes.size()));
  return std::ranges::find(workers, creation->node, &NodeState::name) != workers.end();
}

std::optional<Decision> plan_network(const PolicyInput& input) {
  const ClusterState& state = input.state;
  const Intent* creation = state.intent(NetworkCreateIntent{current_incarnation(state)});
  if (needs_new_intent(input, creation) || was_demoted(input, creation)) {
    const Intent* swarm_init = state.intent(SwarmInitIntent{current_incarnation(state)});
    if (swarm_init == nullptr || swarm_init->state != IntentState::Done) return std::nullopt;
    const NodeState* creator = choose_network_creator(input);
    if (creator == nullptr) return std::nullopt;
    return begin_creation(input, NetworkCreateIntent{current_incarnation(state)},
                           EventKind::NetworkCreateStarted, *creator,
                           "the first manager that is swarmed");
  }
  if (creation->state != IntentState::Open) return std::nullopt;
  const NodeState* creator = input.fleet.find(creation->node);
  if (creator == nullptr) return std::nullopt;
  const std::string id = creator->network_findings().network_id;
  const ReconcilerStatus* reconciler = creator->reconciler(protocol::reconciler::kNetwork);
  if (id.empty() || !creator->observed_in_this_run(*reconciler)) return std::nullopt;
  return Decision{.entries = {Put{{{fact::kNetworkId, id}}}, End::done(*creation, id)},
                 .node = creation->node,
                 .event = EventKind::GateOpened,
                 .message = "networked: " + creation->node.value + " created the overlay"};
}

std::optional<Decision> begin_quorum_recovery(const PolicyInput& input) {
  const Intent* open = open_recovery(input.state);
  if (open == nullptr) return std::nullopt;
  return plan_late_quorum_recovery(input, excluded_nodes(*open), intent_epoch(*open));
}

/// Left out with others, it may have formed their own last view again, as nobody told it otherwise:
/// a Primary of the same history beside the one that goes on.
bool is_in_separate_primary(const PolicyInput& input, const NodeState& node) {
  const ClusterState& state = input.state;
  if (!is_excluded(state, node.name) || is_join_allowed(state, node.name)) return false;
  const protocol::GaleraSample& own = node.health->galera;
  return std::ranges::none_of(input.fleet.nodes, [&](const NodeState& other) {
    return !is_excluded(state, other.name) && is_synced(other, own.state_uuid) &&
           other.health->galera.view == own.view && other.health->galera.size == own.size;
  });
}

std::optional<Decision> record_members(const PolicyInput& input) {
  if (!is_gate_open(input.state, fact::kBootstrapGate)) return std::nullopt;
  const std::string& uuid = input.state.get(fact::kStateUuid);
  Put put;
  std::string names;
  for (const NodeState& node : input.fleet.nodes) {
    if (node.first_generation == 0 || !is_synced(node, uuid) || is_in_separate_primary(input, node)) continue;
    if (is_member(input.state, node.name)) continue;
    put.facts.set(fact::kMember.of(node.name), current_incarnation(input.state));
    put.facts.unset(fact::kExcluded.of(node.name));
    put.facts.unset(fact::kMemberBeforeRecovery.of(node.name));
    names += (names.empty() ? "" : ", ") + node.name.value;
  }
  if (put.facts.empty()) return std::nullopt;
  return Decision{.entries = {put}, .event = EventKind::MemberJoined, .message = names + " is Synced"};
}

std::optional<Decision> begin_join(const PolicyInput& input) {
  if (!is_gate_open(input.state, fact::kBootstrapGate)) return std::nullopt;
  const std::string& uuid = input.state.get(fact::kStateUuid);
  const Membership now = membership(input.fleet, uuid);
  const NodeState* next = now.highest_seqno < 0 ? nullptr : next_joiner(input);
  if (next == nullptr || is_join_allowed(input.state, next->name)) return std::nullopt;
  const Incarnation incarnation = current_incarnation(input.state);
  return Decision{.entries = {Put{{{fact::kJoinAllowed.of(next->name), incarnation}}}},
                 .node = next->name,
                 .event = EventKind::JoinStarted,
                 .message = "a donor is Synced, and nobody else joins"};
}

std::optional<Decision> plan_permits(const PolicyInput& input) {
  for (const Intent& intent : input.state.intents) {
    if (intent.kind() != IntentKind::Permit || intent.state != IntentState::Open) continue;
    const NodeState* holder = input.fleet.find(intent.node);
    if (holder == nullptr && is_unenrolled(input.state, intent.node)) {
      return Decision{.entries = {End::failed(intent, "gone")},
                     .node = intent.node,
                     .event = EventKind::PermitReleased,
                     .message = intent.node.value + " is in the YAML no more, and has no machine"};
    }
    if (holder == nullptr) continue;
    const bool revoked = is_permit_revoked(input.state, intent.node);
    const bool finished = has_finished_with_permit(input, *holder);
    if (!revoked && (finished || is_permit_stale(input, *holder))) {
      return Decision{
          .entries = {Put{{{fact::kRevokedPermit, input.state.get(fact::kLastPermit)}}}},
          .node = intent.node,
          .event = EventKind::PermitRevoked,
          .message = intent.node.value +
                     (finished ? " serves again" : " had that number before, and asks on")};
    }
    if (!revoked || !has_acked_revocation(*holder)) continue;
    return Decision{.entries = {End::done(intent, "given back")},
                   .node = intent.node,
                   .event = EventKind::PermitReleased,
                   .message = intent.node.value + " knows that it is over"};
  }
  const NodeState* next = next_permit_holder(input);
  if (next == nullptr) return std::nullopt;
  // An agent takes no number twice, and a ledger from a backup may have given this one before; the
  // number of goals is raised above all that agents have heard.
  const std::uint64_t number =
      std::max(input.state.get(fact::kLastPermit), input.state.get(fact::kGeneration)) +
      1;
  const ReconcilerStatus* reconciler = permit_requester(*next);
  const Intent intent{.node = next->name,
                      .params = PermitIntent{number, reconciler->report.reconciler},
                      .at = input.now.utc};
  return Decision{.entries = {Put{{{fact::kLastPermit, number}}}, Begin{intent}},
                 .node = next->name,
                 .event = EventKind::PermitGranted,
                 .message = reconciler->report.reconciler.value + ": " + reconciler->report.message};
}

/// Where nothing is pinned yet nobody serves but whom this ledger told to seed.  Its engine may
/// wait for a permit, so that no census ever says so.
std::optional<Error> check_unknown_primary(const PolicyInput& input) {
  const NodeId bootstrap_node = bootstrap_history(input.state).last_bootstrap_node;
  for (const NodeState& node : input.fleet.nodes) {
    if (node.phase != Phase::Online || !node.health || node.name == bootstrap_node) continue;
    const protocol::GaleraSample& sample = node.health->galera;
    if (sample.state != "Synced" || sample.cluster_status != "Primary") continue;
    return refusal(
        Reason::UnknownPrimary,
        node.name.value + " serves state UUID " + sample.state_uuid +
            ", which this ledger does not know: it is an older copy, or another cluster's. Nothing "
            "was changed; use the newer one; where that is lost, move .skep/ledger.db* elsewhere, "
            "then `skep adopt`");
  }
  return std::nullopt;
}

}  // namespace

std::optional<Decision> next_decision(const PolicyInput& input) {
  // In the order of the climb; each looks only at what the ledger and the nodes say.
  static constexpr std::array kSteps{
      plan_resume,      begin_incarnation,  end_disk_grant,     open_quorate_gate, plan_swarm,       plan_network,
      begin_recovery, readmit_returned_nodes,    begin_quorum_recovery, end_quorum_recovery,   raise_epoch, begin_bootstrap,
      end_bootstrap,       end_recovery, record_members,      begin_join,   plan_permits};
  for (const auto& step : kSteps) {
    if (auto decision = step(input)) return decision;
  }
  return std::nullopt;
}

std::optional<Decision> plan_high_water_mark(const PolicyInput& input) {
  const std::string& uuid = input.state.get(fact::kStateUuid);
  std::int64_t best = -1;
  for (const NodeState& node : input.fleet.nodes) {
    if (!is_synced(node, uuid) || is_in_separate_primary(input, node)) continue;
    best = std::max(best, node.health->galera.last_committed);
  }
  if (best <= input.state.get(fact::kHighestSeqno)) return std::nullopt;
  return Decision{.entries = {Put{{{fact::kHighestSeqno, best}}}}};
}

std::optional<Error> check_history(const PolicyInput& input) {
  const std::string& uuid = input.state.get(fact::kStateUuid);
  if (uuid.empty()) return check_unknown_primary(input);
  for (const NodeState& node : input.fleet.nodes) {
    if (node.phase != Phase::Online || !node.health) continue;
    const protocol::GaleraSample& sample = node.health->galera;
    // A joiner calls itself Primary a moment before it names its history (galera.md 1.5).
    if (sample.state_uuid.empty()) continue;
    if (sample.answered && sample.cluster_status == "Primary" && sample.state_uuid != uuid) {
      return refusal(Reason::MemberUuidMismatch,
                     node.name.value + " is Primary with state UUID " + sample.state_uuid +
                         ", and the pinned one is " + uuid +
                         ": another history, or a split; nothing is healed over it. " +
                         describe_uuid_mismatch_fix(node.name));
    }
  }
  const std::int64_t best = membership(input.fleet, uuid).highest_seqno;
  const std::int64_t highest = input.state.get(fact::kHighestSeqno);
  if (best >= 0 && best + kMaxServingLag < highest) {
    return refusal(
        Reason::CommittedRowsLost,
        "the Primary component stands at " + std::to_string(best) + ", and " +
            std::to_string(highest) +
            " was seen committed: rows are missing; stop writing and look before anything else");
  }
  return std::nullopt;
}

}  // namespace skep::coordinator
