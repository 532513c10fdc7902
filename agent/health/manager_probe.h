// Asks the node's manager of a classic swarm for its role and for the health of each engine.

#pragma once

#include <vector>

#include "agent/health/probe.h"

namespace skep::agent {

class ManagerProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

/// Parses a manager's GET /info. Engines are matched to `peers` by address, and others are ignored.
/// The role is Down if the request failed or something else answered it.
protocol::ManagerStatus read_manager_status(const EffectResult& result,
                                            const std::vector<protocol::Peer>& peers);

}  // namespace skep::agent
