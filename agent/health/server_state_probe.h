// Finds the Galera state of a server that does not answer the SQL probe. It reads the file written
// by wsrep-notify, the script that MariaDB runs when its state changes.

#pragma once

#include "agent/health/probe.h"

namespace skep::agent {

class ServerStateProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

}  // namespace skep::agent
