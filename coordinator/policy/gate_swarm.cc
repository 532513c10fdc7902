#include "coordinator/policy/gate_swarm.h"

#include <algorithm>
#include <span>

#include "coordinator/model/servers.h"
#include "coordinator/policy/stop_order.h"

namespace skep::coordinator {

const NodeState* who_makes_the_swarm(const Situation& situation) {
  const auto& nodes = situation.fleet.nodes;
  for (std::size_t i = 0; i < servers(nodes.size()); ++i) {
    if (nodes[i].phase == Phase::Speaking && stage_of(nodes[i], true) >= protocol::Stage::Quorate) {
      return &nodes[i];
    }
  }
  return nullptr;
}

bool swarm_is_gone(const Situation& situation) {
  const Intent* made = situation.record.intent(SwarmInitIntent{round_of(situation.record)});
  if (made == nullptr || made->state != IntentState::Done) return false;
  const auto& nodes = situation.fleet.nodes;
  const auto is_outside = [](const NodeState& node) {
    const RoomSeen* room = node.room(protocol::reconciler::kSwarm);
    const bool looked = room != nullptr && node.looked_for_goal(*room);
    return node.phase == Phase::Speaking && looked && node.swarm_findings().inactive;
  };
  const auto runs = [](const NodeState& node) {
    return node.health && node.health->galera.container_running;
  };
  const auto managers = std::span(nodes).first(servers(nodes.size()));
  return std::ranges::all_of(managers, is_outside) && std::ranges::none_of(nodes, runs);
}

Gate gate_swarm(const Situation& situation, const NodeState& node) {
  const Record& record = situation.record;
  const Intent* made = record.intent(SwarmInitIntent{round_of(record)});
  if (made == nullptr)
    return Gate::wait(Reason::AwaitingSwarmInit,
                      "waits for the first swarm manager: no node is quorate yet");
  if (made->state == IntentState::Done || made->node == node.name) return Gate::go();
  return held_up(situation, Reason::AwaitingSwarmInit, "waits for the first swarm manager",
                 made->node);
}

}  // namespace skep::coordinator
