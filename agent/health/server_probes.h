// Small probes of the member's MariaDB process, its state and its sentinel table.

#pragma once

#include "agent/health/probe.h"

namespace skep::agent {

/// Checks for a mariadbd process when neither MariaDB nor Docker responds.
class ProcessProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

/// Finds the Galera state of a server that does not answer the SQL probe. It reads the file written
/// by wsrep-notify, the script that MariaDB runs when its state changes.
class ServerStateProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

/// Tests replication by checksumming Skep's own small table (sentinel.h). The member that is first
/// in Galera's membership list inserts a row beforehand.
class SentinelProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

}  // namespace skep::agent
