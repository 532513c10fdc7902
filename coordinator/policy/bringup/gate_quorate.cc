#include "coordinator/policy/bringup/gate_quorate.h"

#include <fmt/format.h>

#include "common/reasons/policy.h"
#include "coordinator/model/nodes/servers.h"

namespace skep::coordinator {

Gate gate_quorate(const PolicyInput& input) {
  // Once Consul has formed, each server can rejoin on its own.
  if (is_gate_open(input.state, fact::kQuorateGate)) return Gate::pass();
  // A majority is not enough the first time. Consul's `bootstrap_expect` is the number of servers,
  // and it holds no election until that many have found each other.
  const auto& nodes = input.fleet.nodes;
  const std::size_t required = count_servers(nodes);
  std::size_t available = 0;
  std::string missing;
  for (const NodeState& node : nodes) {
    if (!node.server) continue;
    if (verified_stage(node, true) >= protocol::Stage::Prepared) {
      ++available;
    } else {
      missing += ", " + describe_node(node);
    }
  }
  if (available == required) return Gate::pass();
  return Gate::wait(Reason::AwaitingConsulServers,
                    fmt::format("waiting for the Consul servers: {} of {} ready{}", available,
                                required, missing));
}

}  // namespace skep::coordinator
