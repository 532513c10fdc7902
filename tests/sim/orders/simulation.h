// One run of the order simulation: `skep up` orders guests despite crashes and API faults, an
// operator settles and cancels orders, and the invariants are checked.

#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "tests/fakes/softlayer/fake_softlayer.h"

namespace skep::sim::orders {

struct Outcome {
  std::vector<std::string> violations;  // Empty if all invariants held.
  bool unknown = false;                 // An order's outcome was still unknown at the end.
  bool lost_replies = false;            // A fault or a crash lost the reply to an order.
  std::uint64_t orders = 0;
  std::uint64_t crashes = 0;
  std::uint64_t settled = 0;
  std::uint64_t cancelled = 0;
  std::uint64_t stopped = 0;                        // Nodes that need the operator.
  std::map<fakes::ApiFault, std::uint64_t> faults;  // How often each was injected.
  std::vector<std::string> trace;
};

/// Simulates the run for `seed`. Fills Outcome::trace if `trace` is set.
Outcome simulate(std::uint64_t seed, bool trace);

/// Orders three nodes with a single crash at crash point `point`. Sets `points` to the number of
/// crash points passed, so a `point` beyond the last one counts them.
Outcome crash_at(std::uint64_t point, std::uint64_t& points);

}  // namespace skep::sim::orders
