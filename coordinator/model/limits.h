// Timing and thresholds that several layers of the coordinator must agree on.

#pragma once

#include <cstdint>

#include "common/time.h"

namespace skep::coordinator {

/// How often an agent sends a health sample.
inline constexpr Duration kHeartbeatInterval{2'000};
/// An agent that sends nothing for this long counts as lost. This is three heartbeats, less the
/// time that the event loop needs to publish the loss.
inline constexpr Duration kAgentSilenceTimeout{3 * kHeartbeatInterval - Duration(300)};
/// How long a read-only command waits for agents before it prints what it has.
inline constexpr Duration kObserveTimeout{3'000};
/// A node is stuck once a reconciler has failed for this long. By then the agent has retried after
/// 0.5, 1, 2, 4, 8, 16 and 30 s.
inline constexpr Duration kFailureTimeout{75'000};
/// A node that makes no progress for this long is stuck. This must exceed the agent's longest
/// silent step, a package transaction of 5 minutes.
inline constexpr Duration kStallTimeout{360'000};
/// How many write sets a serving member may lag behind: 50 ms at 20,000 a second.
inline constexpr std::int64_t kMaxServingLag = 1'000;
/// Consecutive healthy samples before a member counts as serving (galera.md 0.7).
inline constexpr std::uint32_t kMinGoodSamples = 2;
/// The longest time for which `skep eject` may stop a member.
inline constexpr Duration kMaxEjection = std::chrono::days(30);
/// The event loop wakes at least this often, and publishes a status snapshot at most this often.
inline constexpr Duration kLoopInterval{100};

}  // namespace skep::coordinator
