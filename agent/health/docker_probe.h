// Checks that Docker responds, and reads this node's swarm role.

#pragma once

#include "agent/health/probe.h"

namespace skep::agent {

class DockerProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

/// Parses GET /info. Returns None unless the node is an active swarm member.
protocol::SwarmRole read_swarm_role(const EffectResult& result);

}  // namespace skep::agent
