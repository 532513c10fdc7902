#include "coordinator/policy/bringup/gate_network.h"

#include "common/reasons/docker.h"
#include "coordinator/policy/maintenance/stop_order.h"

namespace skep::coordinator {

Gate gate_network(const PolicyInput& input, const NodeState& node) {
  const ClusterState& state = input.state;
  const Intent* creation = state.intent(NetworkCreateIntent{current_incarnation(state)});
  if (creation == nullptr)
    return Gate::wait(Reason::AwaitingOverlayNetwork,
                      "waiting for a node to create the overlay network");
  // Only the creator passes early. Its intent is in the ledger before it starts, so a restarted
  // coordinator does not choose a second one.
  if (creation->state == IntentState::Done || creation->node == node.name) return Gate::pass();
  return wait_for_node(input, Reason::AwaitingOverlayNetwork,
                       "waiting for the overlay network to be created", creation->node);
}

}  // namespace skep::coordinator
