// Player: plays a scenario with a cast, one line after another.

#pragma once

#include <string>

#include "common/time.h"
#include "tests/sim/conformance/driver.h"
#include "tests/sim/conformance/scenario.h"

namespace skep::sim {

/// In whose time it is played: a simulated one, or everybody's.
class ScenarioClock {
 public:
  virtual ~ScenarioClock() = default;
  virtual Tick now() const = 0;
  virtual void advance(Duration time) = 0;
};

/// Empty: all was seen; else the line, and what was seen instead.
std::string run_scenario(const Scenario& scenario, Driver& driver, ScenarioClock& clock);

}  // namespace skep::sim
