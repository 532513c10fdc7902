// Runs `disks` scenarios with the real storage reconcilers, on a simulated or a real machine.

#pragma once

#include <memory>

#include "agent/effects/effect.h"
#include "tests/sim/conformance/driver.h"

namespace skep::sim {

class DisksMachine {
 public:
  virtual ~DisksMachine() = default;
  virtual agent::EffectResult execute(const agent::Effect& effect) = 0;
};

/// Returns a simulated machine with the empty disk /dev/vdb.
std::unique_ptr<DisksMachine> make_disks_model();

std::unique_ptr<Driver> make_disks_driver(std::unique_ptr<DisksMachine> machine);

}  // namespace skep::sim
