// Tests replication by checksumming Skep's own small table (sentinel.h). The member that is first
// in Galera's membership list inserts a row beforehand.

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
