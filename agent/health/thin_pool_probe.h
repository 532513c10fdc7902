// Measures how full the thin pool of the devicemapper driver is, which df does not show.

#pragma once

#include "agent/health/probe.h"

namespace skep::agent {

class ThinPoolProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

}  // namespace skep::agent
