// The state that all parts of one simulation run share: time, randomness, faults and recording.

#pragma once

#include <set>
#include <string>
#include <vector>

#include "common/ids.h"
#include "tests/sim/models/event_queue.h"
#include "tests/sim/models/fault_profile.h"
#include "tests/sim/models/trace.h"
#include "tests/sim/recorder.h"
#include "tests/sim/rng.h"
#include "tests/sim/statistics.h"

namespace skep::sim {

/// An image of which Skep has no archive.
inline constexpr const char* kMissingImage = "skep/mariadb:absent";
/// The release series of MariaDB before and after an upgrade.
inline constexpr const char* kOldSeries = "10.11";
inline constexpr const char* kNewSeries = "11.8";

/// Deliberate bugs in the models, which show that the invariant checkers can fail.
enum class InjectedBug { None, IntentIsDropped, DiskLooksEmpty, DataLooksEmpty, PositionIsStale };

struct Environment {
  Environment(std::uint64_t seed, Tracing tracing, InjectedBug bug, const FaultOptions& faults)
      : rng(seed),
        trace(tracing, queue),
        profile(random_fault_profile(rng, faults)),
        injected_bug(bug) {}
  Environment(const Environment&) = delete;
  Environment& operator=(const Environment&) = delete;

  EventQueue queue;
  Rng rng;
  Trace trace;
  Statistics stats;
  FaultProfile profile;
  Recorder recorder;
  InjectedBug injected_bug;
  std::set<NodeId> unavailable;    ///< Machines that cannot be powered on.
  std::set<NodeId> confirmed_off;  ///< Hosts that the operator has promised to keep off.
  std::string version = "0.1.0";   ///< Of `skep` and the agents that it installs.

  bool slow_work = false;  ///< The data is so large that each step with it takes hours.

  /// Returns the additional time that a transfer, recovery or shutdown takes.
  Duration slow_work_time() {
    return slow_work ? rng.between(std::chrono::hours(1), std::chrono::hours(2)) : Duration{0};
  }
  bool faults_active() const { return profile.faults_active(queue.now()); }
  bool is_before_faults() const { return queue.now() < profile.faults_start; }
  /// Decides whether a one-in-N fault occurs now, and counts it if so.
  bool inject(Fault fault) {
    const std::uint64_t one_in = profile.rate(fault);
    if (one_in == 0 || !faults_active() || is_before_faults() || !rng.one_in(one_in)) return false;
    ++stats.faults[std::string(fault_name(fault))];
    return true;
  }
};

}  // namespace skep::sim
