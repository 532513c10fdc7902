#include "agent/health/thin_pool_probe.h"

#include "agent/clients/thin_pool.h"
#include "agent/effects/limits.h"

namespace skep::agent {
namespace {

constexpr Duration kThinPoolInterval{30'000};

}  // namespace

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
