// Reads the longest transaction and the longest-running statements, for display.
//
// The query takes longer the more sessions there are. It therefore has a connection and a worker of
// its own, and its failure says nothing about the member's health.

#pragma once

#include "agent/health/probe.h"

namespace skep::agent {

class SessionsProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

}  // namespace skep::agent
