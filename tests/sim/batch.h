// Executes many simulation runs, optionally in several worker processes.

#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "tests/sim/simulation.h"

namespace skep::sim {

struct Batch {
  std::vector<Options> runs;
  std::size_t jobs = 1;  ///< With 1, the runs execute in the calling process.
  bool stop_at_first_failure = false;
};

struct FailedRun {
  std::size_t index = 0;  ///< Into Batch::runs.
  Violation violation;
};

struct BatchResult {
  Statistics stats;
  std::vector<FailedRun> failures;
  bool worker_crashed = false;  ///< A worker that aborts prints its current run to stderr.
};

/// Executes the batch. Each worker gives up after a few failures.
BatchResult run_batch(const Batch& batch);

}  // namespace skep::sim
