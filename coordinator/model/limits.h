// Timing and thresholds that several layers of the coordinator must agree on.

#pragma once

#include <cstdint>

#include "common/time.h"

namespace skep::coordinator {

/// An agent's word comes every 2 s; three missed are silence.  A host that died right after one is
/// to be on the screens by then, which takes two turns of the loop.
inline constexpr Duration kHeartbeatInterval{2'000};
inline constexpr Duration kAgentSilenceTimeout{3 * kHeartbeatInterval - Duration(300)};
/// A reading command gives what it has after so long.
inline constexpr Duration kObserveTimeout{3'000};
/// A room that failed for so long without being proved is what its node stops at; the agent has
/// tried at 0.5, 1, 2, 4, 8, 16, 30 s by then.
inline constexpr Duration kFailureTimeout{75'000};
/// "Close to the best": a member that is so many write sets behind does not serve yet.  At 20,000
/// a second it is 50 ms.
inline constexpr std::int64_t kMaxServingLag = 1'000;
/// Good samples in a row before a member serves (galera.md 0.7).
inline constexpr std::uint32_t kMinGoodSamples = 2;
/// Looks at the clock, the mailbox and `stop` at least so often; views go out no more often.
inline constexpr Duration kLoopInterval{100};

}  // namespace skep::coordinator
