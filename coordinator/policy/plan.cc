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
bool has_yet_to_begin(const Situation& situation, const Intent* made) {
  return made == nullptr || (made->state == IntentState::Open && is_gone(situation, made->node));
}

Planned begin_for_round(const Situation& situation, const IntentParams& params, EventKind event,
                        const NodeState& node, std::string because) {
  const Intent intent{.node = node.name, .params = params, .at = situation.now.utc};
  std::vector<Entry> entries;
  if (const Intent* before = situation.record.intent(params)) {
    entries.push_back(End::failed(*before, "begun by " + node.name.value));
  }
  entries.push_back(Begin{intent});
  return {.entries = std::move(entries),
          .node = node.name,
          .event = event,
          .because = std::move(because)};
}

/// After a `down` everything above the engine is made anew, and the database asks for a new census.
/// So it is where every manager has left the swarm: by hand, or in a `down` that this copy of the
/// ledger is too old to know of.
std::optional<Planned> begin_round(const Situation& situation) {
  const Record& record = situation.record;
  const bool gone = situation.request.climbs() && swarm_is_gone(situation);
  if (!down_done(record) && !gone) return std::nullopt;
  const std::uint64_t round = round_of(record) + 1;
  Put put{{{fact::kDown, kUnset},
           {fact::kIncarnation, round},
           {fact::kIncarnationBaseGeneration, record.get(fact::kGeneration)},
           {fact::kSwarmId, kUnset},
           {fact::kNetworkId, kUnset},
           {fact::kEpoch, record.get(fact::kEpoch) + 1}}};
  for (const NodeState& node : situation.fleet.nodes) {
    if (is_let_in(record, node.name)) put.facts.unset(fact::kExcluded.of(node.name));
  }
  // Consul was not taken off with the swarm: its servers have found one another.
  if (gone && who_makes_the_swarm(situation) != nullptr) {
    put.facts.set(fact::kQuorateGate, round);
  }
  return Planned{.entries = {std::move(put)},
                 .event = EventKind::IncarnationStarted,
                 .because = gone
                                ? "no manager is in the swarm any more; the layers are put on again"
                                : "the layers were taken off; they are put on again"};
}

std::optional<Planned> open_quorate(const Situation& situation) {
  if (opened(situation.record, fact::kQuorateGate) || !gate_quorate(situation).open)
    return std::nullopt;
  return Planned{.entries = {Put{{{fact::kQuorateGate, round_of(situation.record)}}}},
                 .event = EventKind::GateOpened,
                 .because = "quorate: all " +
                            std::to_string(servers(situation.fleet.nodes.size())) +
                            " first Consul servers are prepared"};
}

std::optional<Planned> swarm(const Situation& situation) {
  const Record& record = situation.record;
  const Intent* made = record.intent(SwarmInitIntent{round_of(record)});
  if (has_yet_to_begin(situation, made)) {
    const NodeState* maker = who_makes_the_swarm(situation);
    if (maker == nullptr) return std::nullopt;
    return begin_for_round(situation, SwarmInitIntent{round_of(record)},
                           EventKind::SwarmInitStarted, *maker,
                           "the first manager that is quorate");
  }
  if (made->state != IntentState::Open) return std::nullopt;
  const NodeState* maker = situation.fleet.find(made->node);
  if (maker == nullptr || !maker->stands(protocol::reconciler::kSwarm)) return std::nullopt;
  const std::string id = maker->swarm_findings().cluster_id;
  if (id.empty()) return std::nullopt;
  return Planned{.entries = {Put{{{fact::kSwarmId, id}}}, End::done(*made, id)},
                 .node = made->node,
                 .event = EventKind::GateOpened,
                 .because = "swarmed: " + made->node.value + " made the swarm " + id};
}

/// It has begun to create the overlay, which only managers can, and skep.yaml names others by now.
bool became_a_worker(const Situation& situation, const Intent* made) {
  if (made == nullptr || made->state != IntentState::Open) return false;
  const auto& nodes = situation.fleet.nodes;
  const auto workers = std::span(nodes).subspan(servers(nodes.size()));
  return std::ranges::find(workers, made->node, &NodeState::name) != workers.end();
}

std::optional<Planned> network(const Situation& situation) {
  const Record& record = situation.record;
  const Intent* made = record.intent(NetworkCreateIntent{round_of(record)});
  if (has_yet_to_begin(situation, made) || became_a_worker(situation, made)) {
    const Intent* swarm_made = record.intent(SwarmInitIntent{round_of(record)});
    if (swarm_made == nullptr || swarm_made->state != IntentState::Done) return std::nullopt;
    const NodeState* maker = who_creates_the_network(situation);
    if (maker == nullptr) return std::nullopt;
    return begin_for_round(situation, NetworkCreateIntent{round_of(record)},
                           EventKind::NetworkCreateStarted, *maker,
                           "the first manager that is swarmed");
  }
  if (made->state != IntentState::Open) return std::nullopt;
  const NodeState* maker = situation.fleet.find(made->node);
  if (maker == nullptr) return std::nullopt;
  const std::string id = maker->network_findings().network_id;
  const RoomSeen* room = maker->room(protocol::reconciler::kNetwork);
  if (id.empty() || !maker->looked_in_this_run(*room)) return std::nullopt;
  return Planned{.entries = {Put{{{fact::kNetworkId, id}}}, End::done(*made, id)},
                 .node = made->node,
                 .event = EventKind::GateOpened,
                 .because = "networked: " + made->node.value + " created the overlay"};
}

std::optional<Planned> begin_regain(const Situation& situation) {
  const Intent* open = recovery(situation.record);
  if (open == nullptr) return std::nullopt;
  return regain_after_all(situation, without(*open), epoch_of(*open));
}

/// Left out with others, it may have formed their own last view again, as nobody told it otherwise:
/// a Primary of the same history beside the one that goes on.
bool is_apart(const Situation& situation, const NodeState& node) {
  const Record& record = situation.record;
  if (!left_out(record, node.name) || join_begun(record, node.name)) return false;
  const protocol::GaleraSample& own = node.health->galera;
  return std::ranges::none_of(situation.fleet.nodes, [&](const NodeState& other) {
    return !left_out(record, other.name) && in_primary(other, own.state_uuid) &&
           other.health->galera.view == own.view && other.health->galera.size == own.size;
  });
}

std::optional<Planned> members(const Situation& situation) {
  if (!opened(situation.record, fact::kBootstrapGate)) return std::nullopt;
  const std::string& uuid = situation.record.get(fact::kStateUuid);
  Put put;
  std::string who;
  for (const NodeState& node : situation.fleet.nodes) {
    if (node.first_goal == 0 || !in_primary(node, uuid) || is_apart(situation, node)) continue;
    if (is_member(situation.record, node.name)) continue;
    put.facts.set(fact::kMember.of(node.name), round_of(situation.record));
    put.facts.unset(fact::kExcluded.of(node.name));
    put.facts.unset(fact::kMemberBeforeRecovery.of(node.name));
    who += (who.empty() ? "" : ", ") + node.name.value;
  }
  if (put.facts.empty()) return std::nullopt;
  return Planned{.entries = {put}, .event = EventKind::MemberJoined, .because = who + " is Synced"};
}

std::optional<Planned> begin_join(const Situation& situation) {
  if (!opened(situation.record, fact::kBootstrapGate)) return std::nullopt;
  const std::string& uuid = situation.record.get(fact::kStateUuid);
  const Membership now = membership(situation.fleet, uuid);
  const NodeState* next = now.best < 0 ? nullptr : who_joins(situation);
  if (next == nullptr || join_begun(situation.record, next->name)) return std::nullopt;
  const Incarnation round = round_of(situation.record);
  return Planned{.entries = {Put{{{fact::kJoinAllowed.of(next->name), round}}}},
                 .node = next->name,
                 .event = EventKind::JoinStarted,
                 .because = "a donor is Synced, and nobody else joins"};
}

std::optional<Planned> permits(const Situation& situation) {
  for (const Intent& intent : situation.record.intents) {
    if (intent.kind() != IntentKind::Permit || intent.state != IntentState::Open) continue;
    const NodeState* holder = situation.fleet.find(intent.node);
    if (holder == nullptr && nothing_there(situation.record, intent.node)) {
      return Planned{.entries = {End::failed(intent, "gone")},
                     .node = intent.node,
                     .event = EventKind::PermitReleased,
                     .because = intent.node.value + " is in the YAML no more, and has no machine"};
    }
    if (holder == nullptr) continue;
    const bool told = taken_back(situation.record, intent.node);
    const bool serves = serves_again(situation, *holder);
    if (!told && (serves || is_spent(situation, *holder))) {
      return Planned{
          .entries = {Put{{{fact::kRevokedPermit, situation.record.get(fact::kLastPermit)}}}},
          .node = intent.node,
          .event = EventKind::PermitRevoked,
          .because = intent.node.value +
                     (serves ? " serves again" : " had that number before, and asks on")};
    }
    if (!told || !knows_that_it_is_over(*holder)) continue;
    return Planned{.entries = {End::done(intent, "given back")},
                   .node = intent.node,
                   .event = EventKind::PermitReleased,
                   .because = intent.node.value + " knows that it is over"};
  }
  const NodeState* next = who_gets_permit(situation);
  if (next == nullptr) return std::nullopt;
  // An agent takes no number twice, and a ledger from a backup may have given this one before; the
  // number of goals is raised above all that agents have heard.
  const std::uint64_t number =
      std::max(situation.record.get(fact::kLastPermit), situation.record.get(fact::kGeneration)) +
      1;
  const RoomSeen* room = asks_for_permit(*next);
  const Intent intent{.node = next->name,
                      .params = PermitIntent{number, room->report.room},
                      .at = situation.now.utc};
  return Planned{.entries = {Put{{{fact::kLastPermit, number}}}, Begin{intent}},
                 .node = next->name,
                 .event = EventKind::PermitGranted,
                 .because = room->report.room.value + ": " + room->report.words};
}

/// Where nothing is pinned yet nobody serves but whom this ledger told to seed.  Its engine may
/// wait for a permit, so that no census ever says so.
std::optional<Error> unknown_history(const Situation& situation) {
  const NodeId seeder = history_of(situation.record).last_seeder;
  for (const NodeState& node : situation.fleet.nodes) {
    if (node.phase != Phase::Speaking || !node.health || node.name == seeder) continue;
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

std::optional<Planned> plan(const Situation& situation) {
  // In the order of the climb; each looks only at what the ledger and the nodes say.
  static constexpr std::array kSteps{
      end_pause,      begin_round,  end_gift,     open_quorate, swarm,       network,
      begin_recovery, take_back,    begin_regain, end_regain,   raise_epoch, begin_seed,
      end_seed,       end_recovery, members,      begin_join,   permits};
  for (const auto& step : kSteps) {
    if (auto planned = step(situation)) return planned;
  }
  return std::nullopt;
}

std::optional<Planned> plan_position(const Situation& situation) {
  const std::string& uuid = situation.record.get(fact::kStateUuid);
  std::int64_t best = -1;
  for (const NodeState& node : situation.fleet.nodes) {
    if (!in_primary(node, uuid) || is_apart(situation, node)) continue;
    best = std::max(best, node.health->galera.last_committed);
  }
  if (best <= situation.record.get(fact::kHighestSeqno)) return std::nullopt;
  return Planned{.entries = {Put{{{fact::kHighestSeqno, best}}}}};
}

std::optional<Error> alarm(const Situation& situation) {
  const std::string& uuid = situation.record.get(fact::kStateUuid);
  if (uuid.empty()) return unknown_history(situation);
  for (const NodeState& node : situation.fleet.nodes) {
    if (node.phase != Phase::Speaking || !node.health) continue;
    const protocol::GaleraSample& sample = node.health->galera;
    // A joiner calls itself Primary a moment before it names its history (galera.md 1.5).
    if (sample.state_uuid.empty()) continue;
    if (sample.answered && sample.cluster_status == "Primary" && sample.state_uuid != uuid) {
      return refusal(Reason::MemberUuidMismatch,
                     node.name.value + " is Primary with state UUID " + sample.state_uuid +
                         ", and the pinned one is " + uuid +
                         ": another history, or a split; nothing is healed over it. " +
                         leave_other_history(node.name));
    }
  }
  const std::int64_t best = membership(situation.fleet, uuid).best;
  const std::int64_t highest = situation.record.get(fact::kHighestSeqno);
  if (best >= 0 && best + kBehindMost < highest) {
    return refusal(
        Reason::CommittedRowsLost,
        "the Primary component stands at " + std::to_string(best) + ", and " +
            std::to_string(highest) +
            " was seen committed: rows are missing; stop writing and look before anything else");
  }
  return std::nullopt;
}

}  // namespace skep::coordinator
