// Checks whether this swarm manager is the leader.

#pragma once

#include "agent/health/probe.h"

namespace skep::agent {

class SwarmLeaderProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

/// Parses GET /nodes/ID. Returns false if the request failed.
bool read_swarm_leader(const EffectResult& result);

}  // namespace skep::agent
