// Runs the steps of a scenario through a driver.

#pragma once

#include <string>

#include "common/time.h"
#include "tests/sim/conformance/driver.h"
#include "tests/sim/conformance/scenario.h"

namespace skep::sim {

/// Simulated or real time.
class ScenarioClock {
 public:
  virtual ~ScenarioClock() = default;
  virtual Tick now() const = 0;
  virtual void advance(Duration time) = 0;
};

/// Returns the failing line and what was observed, or "" if the scenario passed.
std::string run_scenario(const Scenario& scenario, Driver& driver, ScenarioClock& clock);

}  // namespace skep::sim
