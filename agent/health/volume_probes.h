// Probes of the data volume: its usage, and the copies on it that are set aside or in transfer.

#pragma once

#include "agent/health/probe.h"

namespace skep::agent {

/// Measures how full the Docker, MariaDB and system volumes are.
class DiskProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

/// Parses the output of the probe's df command. The result is empty if df failed.
Disks read_disks(const EffectResult& result);

/// Lists the old data directories that were kept when an inconsistent member had to rejoin.
class SetAsideProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

/// Checks for an SST script in the container of a member that has not opened its socket yet.
class TransferProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

/// Parses GET /containers/NAME/top. Returns false if the request failed.
bool read_transfer_runs(const EffectResult& result);

}  // namespace skep::agent
