#include "coordinator/policy/gate_network.h"

#include "coordinator/model/servers.h"
#include "coordinator/policy/stop_order.h"

namespace skep::coordinator {

const NodeState* who_creates_the_network(const Situation& situation) {
  const auto& nodes = situation.fleet.nodes;
  for (std::size_t i = 0; i < servers(nodes.size()); ++i) {
    if (nodes[i].phase == Phase::Speaking && stage_of(nodes[i], true) >= protocol::Stage::Swarmed) {
      return &nodes[i];
    }
  }
  return nullptr;
}

Gate gate_network(const Situation& situation, const NodeState& node) {
  const Record& record = situation.record;
  const Intent* made = record.intent(NetworkCreateIntent{round_of(record)});
  if (made == nullptr)
    return Gate::wait(Reason::AwaitingOverlayNetwork,
                      "waits for the overlay: no node is swarmed yet");
  if (made->state == IntentState::Done || made->node == node.name) return Gate::go();
  return held_up(situation, Reason::AwaitingOverlayNetwork,
                 "waits for the overlay, which " + made->node.value + " creates", made->node);
}

}  // namespace skep::coordinator
