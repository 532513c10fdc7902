#include "coordinator/policy/gate_quorate.h"

#include <fmt/format.h>

#include "coordinator/model/servers.h"

namespace skep::coordinator {

Gate gate_quorate(const PolicyInput& input) {
  // Once Consul has formed, each server can rejoin on its own.
  if (is_gate_open(input.state, fact::kQuorateGate)) return Gate::pass();
  const auto& nodes = input.fleet.nodes;
  const std::size_t required = server_count(nodes.size());
  std::size_t available = 0;
  std::string missing;
  for (std::size_t i = 0; i < required; ++i) {
    if (verified_stage(nodes[i], true) >= protocol::Stage::Prepared) {
      ++available;
    } else {
      missing += ", " + describe_node(nodes[i]);
    }
  }
  if (available == required) return Gate::pass();
  return Gate::wait(Reason::AwaitingConsulServers,
                    fmt::format("waiting for the Consul servers: {} of {} ready{}", available,
                                required, missing));
}

}  // namespace skep::coordinator
