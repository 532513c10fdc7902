// Reads the member's wsrep status and its workload counters over SQL.

#pragma once

#include "agent/health/probe.h"

namespace skep::agent {

class MemberProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

/// Parses the wsrep status variables. Returns an empty sample if the query failed.
protocol::GaleraSample read_member(const EffectResult& result);

}  // namespace skep::agent
