// Lists the old data directories that were kept when an inconsistent member had to rejoin.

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
