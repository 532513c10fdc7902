// Reads how much of the time MariaDB's container is denied the CPU. It needs cgroup v2.
// Source: Linux, "PSI - Pressure Stall Information".

#pragma once

#include <string>
#include <vector>

#include "agent/health/probe.h"

namespace skep::agent {

class CpuPressureProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

/// Returns the path of a container's cpu.pressure for each of Docker's cgroup drivers.
std::vector<std::string> cpu_pressure_paths(const std::string& container_id);

}  // namespace skep::agent
