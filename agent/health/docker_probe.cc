#include "agent/health/docker_probe.h"

#include "agent/clients/docker.h"
#include "agent/clients/json.h"
#include "agent/health/limits.h"

namespace skep::agent {

protocol::SwarmRole read_swarm_role(const EffectResult& result) {
  const auto info = docker::read_info(result);
  if (!info || info->swarm_state != "active") return protocol::SwarmRole::None;
  return info->swarm_manager ? protocol::SwarmRole::Manager : protocol::SwarmRole::Worker;
}

bool DockerProbe::enabled(const HealthState& state) const {
  const auto& spec = state.context.spec;
  return !spec.down && spec.target_stage >= protocol::Stage::Swarmed && state.prepared();
}

Effect DockerProbe::request(const HealthState& /*state*/) const {
  return CallDocker{.method = "GET", .path = "/info"};
}

Duration DockerProbe::on_result(const EffectResult& result, HealthState& state, Tick now) const {
  state.docker_responds = result.has_value();
  state.swarm_role = read_swarm_role(result);
  const JsonDocument info = parse_json_body(result);
  if (result) state.docker_uses_thin_pool = info.root()["Driver"].text() == "devicemapper";
  state.swarm_node = info.root()["Swarm"]["NodeID"].text();
  state.schedule(ProbeId::SwarmLeader, now);
  using enum protocol::SwarmRole;
  const auto wrong_role = state.context.spec.self().swarm_manager ? Worker : Manager;
  return state.swarm_role == wrong_role ? kRoleChangeProbeInterval : kDockerProbeInterval;
}

}  // namespace skep::agent
