// Lists the data directories that were set aside after an inconsistency.

#pragma once

#include "agent/health/probe.h"

namespace skep::agent {

class SetAsideProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

}  // namespace skep::agent
