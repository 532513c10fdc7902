// Reads the view that garbd has saved. On an arbitrator node, this replaces the SQL probe.

#pragma once

#include "agent/health/probe.h"

namespace skep::agent {

class ArbitratorProbe : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

}  // namespace skep::agent
