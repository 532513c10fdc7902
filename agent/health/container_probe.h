// Asks Docker whether the MariaDB container runs, and checks how it was configured.

#pragma once

#include <optional>

#include "agent/health/probe.h"

namespace skep::agent {

class ContainerProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

/// Parses GET /containers/NAME/json. Returns nothing if Docker gave no usable answer.
std::optional<bool> read_running(const EffectResult& result);

}  // namespace skep::agent
