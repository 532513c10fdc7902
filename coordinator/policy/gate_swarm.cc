#include "coordinator/policy/gate_swarm.h"

#include <algorithm>

#include "coordinator/policy/stop_order.h"

namespace skep::coordinator {

const NodeState* choose_swarm_initializer(const PolicyInput& input) {
  for (const NodeState& node : input.fleet.nodes) {
    if (node.server && node.phase == Phase::Online &&
        verified_stage(node, true) >= protocol::Stage::Quorate) {
      return &node;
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
  const auto may_manage = [&](const NodeState& node) { return node.server && !is_outside(node); };
  return std::ranges::none_of(nodes, may_manage) && std::ranges::none_of(nodes, running);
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
