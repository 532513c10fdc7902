// The generic test of operations. It brings up a cluster without faults, makes one Change under
// client writes, and interrupts the coordinator at one ledger write. All invariants must hold, and
// the change must end up complete or, after an abort, leave a consistent cluster.
//
// A write is a transaction of facts and intents. No decision depends on the event log.

#pragma once

#include <cstdint>
#include <vector>

#include "tests/sim/simulation.h"

namespace skep::sim {

RunResult run_operation_test(const Options& options);

/// Returns a run with Interruption::Each for every change that `options.operation` selects, on the
/// clusters of `seeds` consecutive seeds.
std::vector<Options> list_operation_tests(Options options, std::uint64_t seeds);

}  // namespace skep::sim
