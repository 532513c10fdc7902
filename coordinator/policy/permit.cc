#include "coordinator/policy/permit.h"

#include <algorithm>
#include <span>

#include "common/time.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/report.h"
#include "coordinator/model/servers.h"
#include "coordinator/model/serving.h"

namespace skep::coordinator {
namespace {

/// A permit looks only at words so young: one sample may be on its way.
constexpr Duration kFreshWord{kHeartbeat + kHeartbeat / 4};
/// Leave to begin disruptive effects.
constexpr Duration kPermitLifetime{600'000};

bool serves(const Situation& situation, const NodeState& node) {
  const std::string& uuid = situation.record.get(fact::kStateUuid);
  return not_serving(node, membership(situation.fleet, uuid), uuid).empty();
}

/// Paused: what it had begun is done, and it begins nothing until it is resumed.
bool rests(const NodeState& holder) {
  const bool told = holder.sent && holder.sent->paused && holder.heard_goal >= holder.assign.goal;
  return told && std::ranges::none_of(holder.rooms, [](const auto& one) {
           return one.second.report.state == protocol::RoomState::Working;
         });
}

/// Nobody waits for an image that cannot be pulled: all else that it runs stands.
bool stands(const NodeState& holder) {
  if (rests(holder)) return true;
  const RoomSeen* settings = holder.room(protocol::reconciler::kSettings);
  const bool lacks_image =
      settings != nullptr && settings->report.state == protocol::RoomState::Failed;
  if (!lacks_image) return stage_of(holder, true) == protocol::Stage::Serving;
  return holder.stands(protocol::reconciler::kGalera) &&
         std::ranges::all_of(holder.rooms, [&](const auto& one) {
           return &one.second == settings || holder.stands(one.first);
         });
}

/// A node that was cut serves in its last sample; it is called lost only after three missed ones.
/// One that greets again, perhaps after a boot, still does, until its first new sample has come.
bool just_heard(const Situation& situation, const NodeState& node) {
  return node.samples > 0 && node.heard && situation.now.tick - *node.heard <= kFreshWord;
}

bool is_of_hanging_engine(const RoomSeen& asks) {
  return asks.report.room.value == protocol::reconciler::kEngine &&
         !asks.report.found.engine.responsive;
}

struct Raft {
  protocol::RaftGroup group;
  protocol::Stage stage;  // The stage at which the group forms.
};
constexpr Raft kConsul{protocol::RaftGroup::Consul, protocol::Stage::Quorate};
constexpr Raft kSwarm{protocol::RaftGroup::Swarm, protocol::Stage::Swarmed};

/// The raft has a majority without this node; of two none can be spared, and each must be at some
/// time.
bool spared(const Fleet& fleet, const NodeState& node, const Raft& raft) {
  const RoomSeen& asks = *asks_for_permit(node);
  // A manager whose engine hangs has no vote to lose, and gets it back by just that restart.
  const bool regains = raft.group == kSwarm.group && is_of_hanging_engine(asks);
  const std::size_t all = servers(fleet.nodes.size());
  std::size_t there = 0;
  bool told = false;
  for (const NodeState& one : std::span(fleet.nodes).first(all)) {
    const bool votes = one.health && is_voter(*one.health, raft.group);
    told = told || votes;
    if (&one == &node ? regains : votes) ++there;
  }
  const bool needed = raft.group == kConsul.group && node.consul_findings().needed_for_quorum;
  // A third that skep.yaml names no more may vote still: then the second is waited for.
  if (all <= 2) return there + 1 >= all || !needed || !told;
  if (needed) return false;
  // Where nobody tells a role it is down, and only what may bring it back does not wait for it.
  return 2 * there > all || (!told && asks.report.stage <= raft.stage);
}

}  // namespace

const RoomSeen* asks_for_permit(const NodeState& node) {
  const RoomSeen* first = nullptr;
  for (const auto& [name, room] : node.rooms) {
    if (!waits_for_permit(room.report)) continue;
    if (first == nullptr || room.report.stage < first->report.stage) first = &room;
  }
  return first;
}

std::vector<std::string> end_member_by_hand(const NodeState& node, Tick now) {
  const RoomSeen* asks = asks_for_permit(node);
  if (asks == nullptr || !is_of_hanging_engine(*asks) || now - asks->state_since <= kFailedPatience)
    return {};
  const std::string pkill = "skep ssh " + node.name.value + " -- pkill ";
  return {pkill + "-TERM -x mariadbd  # its member leaves in order, and the engine is restarted",
          pkill + "-KILL -x mariadbd  # only if somebody froze it: then it hears nothing else"};
}

std::string permit_waits_for(const Situation& situation, const NodeState& node) {
  for (const Intent& intent : situation.record.intents) {
    if (intent.kind() != IntentKind::Permit || intent.state != IntentState::Open) continue;
    return "the end of the one that " + intent.node.value + " has";
  }
  for (const NodeState& other : situation.fleet.nodes) {
    if (&other == &node || (serves(situation, other) && just_heard(situation, other))) continue;
    return other.name.value + " to serve";
  }
  if (!spared(situation.fleet, node, kConsul)) return "a majority of Consul's voters without it";
  if (!spared(situation.fleet, node, kSwarm))
    return "a majority of the swarm's managers without it";
  return "";
}

const NodeState* who_gets_permit(const Situation& situation) {
  for (const NodeState& node : situation.fleet.nodes) {
    if (node.phase != Phase::Speaking || asks_for_permit(node) == nullptr) continue;
    if (permit_waits_for(situation, node).empty()) return &node;
  }
  return nullptr;
}

bool serves_again(const Situation& situation, const NodeState& holder) {
  return holder.phase == Phase::Speaking && asks_for_permit(holder) == nullptr && stands(holder) &&
         serves(situation, holder);
}

bool is_spent(const Situation& situation, const NodeState& holder) {
  const bool older =
      holder.hello && holder.hello->kept.goal >= situation.record.get(fact::kLastPermit);
  return older && holder.phase == Phase::Speaking && holder.sent &&
         asks_for_permit(holder) != nullptr && situation.now.tick - holder.goal_at >= kPermitUnused;
}

bool taken_back(const Record& record, const NodeId& holder) {
  return record.open(IntentKind::Permit, holder) != nullptr &&
         record.get(fact::kRevokedPermit) == record.get(fact::kLastPermit);
}

bool knows_that_it_is_over(const NodeState& holder) {
  return holder.phase == Phase::Speaking && holder.sent && !holder.assign.permit &&
         holder.heard_goal >= holder.assign.goal;
}

std::optional<protocol::Permit> permit_for(const Record& record, const NodeId& node) {
  if (record.open(IntentKind::Permit, node) == nullptr || taken_back(record, node))
    return std::nullopt;
  return protocol::Permit{.number = record.get(fact::kLastPermit), .lifetime = kPermitLifetime};
}

}  // namespace skep::coordinator
