#include "agent/health/docker_probes.h"

#include "agent/clients/docker.h"
#include "agent/clients/json.h"
#include "agent/clients/thin_pool.h"
#include "agent/effects/limits.h"
#include "agent/health/limits.h"

namespace skep::agent {
namespace {

constexpr Duration kThinPoolInterval{30'000};

}  // namespace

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
  return docker::get_info();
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

/// A node keeps its pool when skep.yaml names another driver.
bool ThinPoolProbe::enabled(const HealthState& state) const {
  return state.prepared() &&
         (state.docker_uses_thin_pool ||
          state.context.spec.disk.storage_driver == protocol::StorageDriver::DeviceMapper);
}

Effect ThinPoolProbe::request(const HealthState& /*state*/) const {
  return thin_pool::probe_status(kQuickLaneTimeout);
}

Duration ThinPoolProbe::on_result(const EffectResult& result, HealthState& state,
                                  Tick /*now*/) const {
  if (const auto status = thin_pool::read_status(result)) {
    state.pool.volumes = {{"pool", status->data}, {"pool_metadata", status->metadata}};
    for (const auto& [name, space] : state.pool.volumes)
      state.pool.percent[name] = thin_pool::used_percent(space);
  }
  return kThinPoolInterval;
}

}  // namespace skep::agent
