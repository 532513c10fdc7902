// Reads the status file of the backup service, and notices if the service has stopped writing it.

#pragma once

#include "agent/health/probe.h"

namespace skep::agent {

class BackupProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

}  // namespace skep::agent
