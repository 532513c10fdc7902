// The interface of a health probe.

#pragma once

#include "agent/clients/json.h"
#include "agent/effects/effect.h"
#include "agent/effects/results.h"
#include "agent/health/state.h"

namespace skep::agent {

/// One periodic observation. A probe is pure and keeps all of its results in the HealthState.
class Probe {
 public:
  virtual ~Probe() = default;

  /// Returns whether the probe should run in this state.
  virtual bool enabled(const HealthState& state) const = 0;
  virtual Effect request(const HealthState& state) const = 0;
  /// Called when request() is sent.
  virtual void on_start(HealthState& /*state*/, Tick /*now*/) const {}
  /// Records the result of request(), and returns the time until the next run.
  virtual Duration on_result(const EffectResult& result, HealthState& state, Tick now) const = 0;
};

}  // namespace skep::agent
