#include "coordinator/policy/plan_quorum_recovery.h"

#include <algorithm>

#include "coordinator/model/servers.h"
#include "coordinator/policy/plan_recover.h"

namespace skep::coordinator {
namespace {

using protocol::QuorumRecovery;
using protocol::QuorumRecoveryState;
using protocol::RaftGroup;

/// Returns the superseded requests that may have forced a swarm after the last one that is known to
/// have done so, newest first.
std::vector<QuorumRecoveryRequest> unconfirmed_requests(const Record& record) {
  auto requests = record.get(fact::kUnconfirmedRecoveries);
  std::erase_if(requests, [&](const QuorumRecoveryRequest& request) {
    return request.epoch <= record.get(fact::kSwarmForcedEpoch);
  });
  return requests;
}

/// Records a new request. The previous one is kept if its survivor has not reported a result,
/// because that survivor may have carried it out.
FactUpdates request_quorum_recovery(const Record& record, const QuorumRecoveryRequest& request) {
  FactUpdates updates{{fact::kQuorumRecovery, request}};
  const QuorumRecoveryRequest& previous = record.get(fact::kQuorumRecovery);
  const bool confirmed = record.get(fact::kSwarmRecoveryResult).number == previous.epoch;
  if (previous.epoch == 0 || previous.survivor == request.survivor || confirmed) return updates;
  auto unconfirmed = unconfirmed_requests(record);
  unconfirmed.insert(unconfirmed.begin(), previous);
  updates.set(fact::kUnconfirmedRecoveries, std::move(unconfirmed));
  return updates;
}

/// Whom it struck off waits for a leader for ever, unless it is told to enter anew.
std::optional<Planned> hear_former_keeper(const Situation& situation) {
  for (const auto& [epoch, name] : unconfirmed_requests(situation.record)) {
    const NodeState* survivor = situation.fleet.find(name);
    const QuorumRecovery forced{epoch, QuorumRecoveryState::Forced};
    if (survivor == nullptr || survivor->swarm_findings().quorum_recovery != forced) continue;
    return Planned{.entries = {Put{{{fact::kSwarmForcedEpoch, epoch}}}},
                   .node = name,
                   .event = EventKind::SwarmQuorumRecovered,
                   .because = "the swarm went on from " + name.value + " alone"};
  }
  return std::nullopt;
}

/// An engine that has just started may pass for a worker, and an election takes its time.
bool waits_long_for_swarm(const NodeState& node, Tick now) {
  const RoomSeen* room = node.room(protocol::reconciler::kSwarm);
  return node.phase == Phase::Speaking && room != nullptr && room->waiting_since &&
         now - *room->waiting_since >= kFormPatience;
}

}  // namespace

FactUpdates regain_facts(const Situation& situation, const std::vector<NodeId>& missing,
                         Epoch epoch) {
  const Survivors one = survivors(situation.fleet.nodes, missing);
  if (!one.one_goes_on()) return {};
  return request_quorum_recovery(situation.record, {epoch, one.left.front()});
}

std::optional<Planned> regain_after_all(const Situation& situation,
                                        const std::vector<NodeId>& missing, Epoch epoch) {
  const Record& record = situation.record;
  const Epoch requested = record.get(fact::kQuorumRecovery).epoch;
  if (std::max(requested, record.get(fact::kSwarmForcedEpoch)) >= epoch) return std::nullopt;
  const Survivors named = survivors(situation.fleet.nodes, missing);
  // Nobody can ask those who are left out: each is taken to have had its vote.
  Survivors managers{.all = named.all - named.left.size(), .left = {}};
  for (const NodeState& node : situation.fleet.nodes) {
    const bool is_named = std::ranges::find(named.left, node.name) != named.left.end();
    if (is_named && !waits_long_for_swarm(node, situation.now.tick)) return std::nullopt;
    const bool speaks = node.phase == Phase::Speaking && node.health;
    const auto role = speaks ? node.health->swarm_role : protocol::SwarmRole::None;
    if (is_named ? role == protocol::SwarmRole::Worker : role != protocol::SwarmRole::Manager)
      continue;
    ++managers.all;
    managers.left.push_back(node.name);
  }
  if (!managers.one_goes_on()) return std::nullopt;
  const NodeId& keeper = managers.left.front();
  return Planned{.entries = {Put{request_quorum_recovery(record, {epoch, keeper})}},
                 .node = keeper,
                 .event = EventKind::QuorumRecoveryStarted,
                 .because = "of the swarm's " + std::to_string(managers.all) + " managers only " +
                            joined(managers.left) + " are left, fewer than skep.yaml names: " +
                            keeper.value + " is to go on alone"};
}

std::string regain_refused(const Situation& situation, const std::vector<NodeId>& missing) {
  if (!survivors(situation.fleet.nodes, missing).left.empty()) return "";
  return "every server of Consul and every manager of the swarm is named as missing: nobody is "
         "left who could go on alone. Bring one of them back";
}

protocol::RegainSpec regain_goal(const Record& record, const NodeId& node, RaftGroup group) {
  const QuorumRecoveryRequest& request = record.get(fact::kQuorumRecovery);
  if (request.epoch > 0 && node == request.survivor) return {.number = request.epoch};
  // Who comes back to a Consul is taken in by its leader, state and all.
  const Epoch forced = group == RaftGroup::Swarm ? record.get(fact::kSwarmForcedEpoch) : 0;
  return {.number = forced, .anew = forced > 0};
}

std::optional<Planned> end_regain(const Situation& situation) {
  if (auto former = hear_former_keeper(situation)) return former;
  const QuorumRecoveryRequest& request = situation.record.get(fact::kQuorumRecovery);
  const NodeState* survivor = situation.fleet.find(request.survivor);
  if (request.epoch == 0 || survivor == nullptr) return std::nullopt;
  for (const RaftGroup group : {RaftGroup::Consul, RaftGroup::Swarm}) {
    const bool is_swarm = group == RaftGroup::Swarm;
    const auto key = is_swarm ? fact::kSwarmRecoveryResult : fact::kConsulRecoveryResult;
    const QuorumRecovery result = is_swarm ? survivor->swarm_findings().quorum_recovery
                                           : survivor->consul_findings().quorum_recovery;
    const bool forced = result.state == QuorumRecoveryState::Forced;
    const bool finished = forced || result.state == QuorumRecoveryState::LeaderPresent;
    if (result.number != request.epoch || !finished || situation.record.get(key) == result)
      continue;
    const std::string name = is_swarm ? "the swarm" : "Consul";
    Put put{{{key, result}}};
    // A later recovery that finds a leader changes nothing for who has yet to enter anew.
    if (forced && is_swarm) put.facts.set(fact::kSwarmForcedEpoch, request.epoch);
    return Planned{
        .entries = {put},
        .node = survivor->name,
        .event = is_swarm ? EventKind::SwarmQuorumRecovered : EventKind::ConsulQuorumRecovered,
        .because = name + (forced ? " goes on from " + survivor->name.value + " alone"
                                  : std::string(" has its majority after all"))};
  }
  return std::nullopt;
}

}  // namespace skep::coordinator
