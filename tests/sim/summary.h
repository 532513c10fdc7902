// The summary of a batch: its statistics, and what it failed to exercise.

#pragma once

#include <string>
#include <vector>

#include "tests/sim/command_line.h"
#include "tests/sim/statistics.h"

namespace skep::sim {

/// Returns a message for each thing that the batch should have exercised but did not. From 100 runs
/// on, that is the common invariants. From 2,000 on, it is every invariant, fault, host quirk, gate
/// and kind of operation.
std::vector<std::string> coverage_gaps(const Statistics& stats, const CommandLine& command);

void print(const Statistics& stats);

}  // namespace skep::sim
