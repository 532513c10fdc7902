// Checks for an SST script in the container of a member that has not opened its socket yet.

#pragma once

#include "agent/health/probe.h"

namespace skep::agent {

class TransferProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

/// Parses GET /containers/NAME/top. Returns false if the request failed.
bool read_transfer_runs(const EffectResult& result);

}  // namespace skep::agent
