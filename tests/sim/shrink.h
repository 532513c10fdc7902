// Simplifies a failing run by disabling the faults that the failure does not need.

#pragma once

#include "tests/sim/simulation.h"

namespace skep::sim {

/// Disables one kind of fault at a time, and leaves it disabled if the run still violates the same
/// invariant. The resulting run differs from the original in its details.
Options shrink(Options options, const Violation& violation);

}  // namespace skep::sim
