#include "agent/health/docker_probe.h"

#include "agent/clients/docker.h"
#include "agent/health/limits.h"

namespace skep::agent {

protocol::SwarmRole read_swarm_role(const Answer& answer) {
  const auto info = docker::read_info(answer);
  if (!info || info->swarm_state != "active") return protocol::SwarmRole::None;
  return info->swarm_manager ? protocol::SwarmRole::Manager : protocol::SwarmRole::Worker;
}

bool DockerProbe::enabled(const HealthState& state) const {
  const auto& spec = state.context.spec;
  return !spec.down && spec.until >= protocol::Stage::Swarmed && state.prepared();
}

Effect DockerProbe::request(const HealthState& /*state*/) const {
  return CallDocker{.method = "GET", .path = "/info"};
}

Duration DockerProbe::on_result(const Answer& answer, HealthState& state, Tick now) const {
  state.docker_responds = answer.has_value();
  state.swarm_role = read_swarm_role(answer);
  state.swarm_node = document_of(answer).root()["Swarm"]["NodeID"].text();
  state.schedule(ProbeId::SwarmLeader, now);
  return kEngineLook;
}

}  // namespace skep::agent
