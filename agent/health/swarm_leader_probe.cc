#include "agent/health/swarm_leader_probe.h"

#include "agent/clients/json.h"
#include "agent/health/limits.h"

namespace skep::agent {

bool read_swarm_leader(const EffectResult& result) {
  return parse_json_body(result).root()["ManagerStatus"]["Leader"].flag().value_or(false);
}

bool SwarmLeaderProbe::enabled(const HealthState& state) const {
  return state.swarm_role == protocol::SwarmRole::Manager && !state.swarm_node.empty();
}

Effect SwarmLeaderProbe::request(const HealthState& state) const {
  return CallDocker{.method = "GET", .path = "/nodes/" + state.swarm_node};
}

Duration SwarmLeaderProbe::on_result(const EffectResult& result, HealthState& state,
                                     Tick /*now*/) const {
  state.swarm_leader = read_swarm_leader(result);
  return kDockerProbeInterval;
}

}  // namespace skep::agent
