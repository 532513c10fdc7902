// Checks for a mariadbd process when neither MariaDB nor Docker responds.

#pragma once

#include "agent/health/probe.h"

namespace skep::agent {

class ProcessProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

}  // namespace skep::agent
