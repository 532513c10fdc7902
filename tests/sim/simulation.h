// The input and the result of one simulation run. Equal options always give the same run.

#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>

#include "protocol/spec/docker.h"
#include "tests/sim/environment.h"

namespace skep::sim {

/// What an operation test does to the coordinator at one of its ledger writes. Each tries the
/// other three at every write.
enum class Interruption { None, CrashBefore, CrashAfter, AbortAfter, Each };

struct Options {
  std::uint64_t seed = 0;
  std::size_t min_nodes = 3;
  std::size_t max_nodes = 3;
  Tracing tracing = Tracing::Off;
  InjectedBug injected_bug = InjectedBug::None;
  FaultOptions faults;
  bool no_checks = false;
  bool standby = false;  ///< The run has two coordinators, and faults of its own (standby_test.h).
  /// The name of a Change. If set, the run is an operation test and has no random faults.
  std::string operation;
  Interruption interruption = Interruption::None;
  std::uint64_t interrupted_write = 0;         ///< Counts from 1.
  std::optional<protocol::SwarmKind> swarm{};  ///< If empty, the seed decides.
};

struct Violation {
  std::string invariant;  ///< The name of a checker, "convergence", "no-livelock" or "end-state".
  std::string message;
};

struct RunResult {
  std::optional<Violation> violation;  ///< Empty if the run passed.
  Statistics stats;
  std::deque<std::string> trace_tail;  ///< Empty unless tracing is enabled.
};

/// Runs until convergence, the first violation or the time limit.
RunResult simulate(const Options& options);

}  // namespace skep::sim
