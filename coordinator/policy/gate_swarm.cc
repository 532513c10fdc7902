#include "coordinator/policy/gate_swarm.h"

#include <algorithm>
#include <span>

#include "coordinator/model/servers.h"
#include "coordinator/policy/stop_order.h"

namespace skep::coordinator {

const NodeState* choose_swarm_initializer(const PolicyInput& input) {
  const auto& nodes = input.fleet.nodes;
  for (std::size_t i = 0; i < server_count(nodes.size()); ++i) {
    if (nodes[i].phase == Phase::Online &&
        verified_stage(nodes[i], true) >= protocol::Stage::Quorate) {
      return &nodes[i];
    }
  }
  return nullptr;
}

bool is_swarm_gone(const PolicyInput& input) {
  const Intent* creation = input.state.intent(SwarmInitIntent{current_incarnation(input.state)});
  if (creation == nullptr || creation->state != IntentState::Done) return false;
  const auto& nodes = input.fleet.nodes;
  const auto is_outside = [](const NodeState& node) {
    const ReconcilerStatus* reconciler = node.reconciler(protocol::reconciler::kSwarm);
    const bool observed = reconciler != nullptr && node.observed_for_current_spec(*reconciler);
    return node.phase == Phase::Online && observed && node.swarm_findings().inactive;
  };
  const auto running = [](const NodeState& node) {
    return node.health && node.health->galera.container_running;
  };
  const auto managers = std::span(nodes).first(server_count(nodes.size()));
  return std::ranges::all_of(managers, is_outside) && std::ranges::none_of(nodes, running);
}

Gate gate_swarm(const PolicyInput& input, const NodeState& node) {
  const ClusterState& state = input.state;
  const Intent* creation = state.intent(SwarmInitIntent{current_incarnation(state)});
  if (creation == nullptr)
    return Gate::wait(Reason::AwaitingSwarmInit,
                      "waiting for Consul before initializing the swarm");
  if (creation->state == IntentState::Done || creation->node == node.name) return Gate::pass();
  return wait_for_node(input, Reason::AwaitingSwarmInit, "waiting for the swarm to be initialized",
                       creation->node);
}

}  // namespace skep::coordinator
