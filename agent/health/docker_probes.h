// Probes of the Docker engine, its swarm and its storage.

#pragma once

#include "agent/health/probe.h"

namespace skep::agent {

/// Checks that Docker responds, and reads this node's swarm role.
class DockerProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

/// Parses GET /info. Returns None unless the node is an active swarm member.
protocol::SwarmRole read_swarm_role(const EffectResult& result);

/// Checks whether this swarm manager is the leader.
class SwarmLeaderProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

/// Parses GET /nodes/ID. Returns false if the request failed.
bool read_swarm_leader(const EffectResult& result);

/// Measures how full the thin pool of the devicemapper driver is, which df does not show.
class ThinPoolProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

}  // namespace skep::agent
