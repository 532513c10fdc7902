// Reads the sentinel table, after writing a row if this member is the first in its view.

#pragma once

#include "agent/health/probe.h"

namespace skep::agent {

class SentinelProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

}  // namespace skep::agent
