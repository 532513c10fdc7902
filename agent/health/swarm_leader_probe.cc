#include "agent/health/swarm_leader_probe.h"

#include "agent/health/limits.h"

namespace skep::agent {

bool read_swarm_leader(const Answer& answer) {
  return document_of(answer).root()["ManagerStatus"]["Leader"].flag().value_or(false);
}

bool SwarmLeaderProbe::enabled(const HealthState& state) const {
  return state.swarm_role == protocol::SwarmRole::Manager && !state.swarm_node.empty();
}

Effect SwarmLeaderProbe::request(const HealthState& state) const {
  return CallDocker{.method = "GET", .path = "/nodes/" + state.swarm_node};
}

Duration SwarmLeaderProbe::on_result(const Answer& answer, HealthState& state, Tick /*now*/) const {
  state.swarm_leader = read_swarm_leader(answer);
  return kEngineLook;
}

}  // namespace skep::agent
