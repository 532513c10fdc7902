// Setting: what everything in one history shares: time, chance, weather, and who writes down what
// happens.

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

/// An image that skep.yaml may name, and that no registry has.
inline constexpr const char* kMissingImage = "skep/mariadb:nobody";

/// Protections that a planted bug turns off, to prove that the checkers would see it.
enum class InjectedBug { None, IntentIsDropped, DiskLooksEmpty, DataLooksEmpty, PositionIsStale };

struct Environment {
  Environment(std::uint64_t seed, Tracing tracing, InjectedBug bug, const FaultOptions& faults)
      : rng(seed), trace(tracing, queue), profile(random_fault_profile(rng, faults)), injected_bug(bug) {}
  Environment(const Environment&) = delete;
  Environment& operator=(const Environment&) = delete;

  EventQueue queue;
  Rng rng;
  Trace trace;
  Statistics stats;
  FaultProfile profile;
  Recorder recorder;
  InjectedBug injected_bug;
  std::set<NodeId> unavailable;          // machines that nobody can switch on
  std::set<NodeId> confirmed_off;       // hosts that a person has said are off, and keeps so
  std::string version = "0.1.0";  // of the operator's skep, and of the agents that it brings

  bool faults_active() const { return profile.faults_active(queue.now()); }
  bool is_before_faults() const { return queue.now() < profile.faults_start; }
  /// A fault that comes once in so many times strikes here and now.
  bool inject(Fault fault) {
    const std::uint64_t one_in = profile.rate(fault);
    if (one_in == 0 || !faults_active() || is_before_faults() || !rng.one_in(one_in)) return false;
    ++stats.faults[std::string(fault_name(fault))];
    return true;
  }
};

}  // namespace skep::sim
