// Measures how full the Docker, MariaDB and system volumes are.

#pragma once

#include "agent/health/probe.h"

namespace skep::agent {

class DiskProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

/// Parses the output of the probe's df command. The result is empty if df failed.
Disks read_disks(const EffectResult& result);

}  // namespace skep::agent
