// Reads this node's role in Consul's Raft configuration.

#pragma once

#include <string_view>

#include "agent/health/probe.h"

namespace skep::agent {

class ConsulProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

struct RaftRole {
  protocol::ConsulRole role = protocol::ConsulRole::None;
  bool leader = false;
  bool operator==(const RaftRole&) const = default;
};

/// Returns the role of the server at `address` (without a port), or None if it is not listed.
RaftRole read_consul_role(const EffectResult& result, std::string_view address);

}  // namespace skep::agent
