// Limits shared by both ends of the control socket.

#pragma once

#include "common/time.h"
#include "common/units.h"

namespace skep::coordinator {

inline constexpr Bytes kMaxControlResponseSize = mib(16);
/// A question is one line: a recovery names 64 nodes of 63 letters twice at most.
inline constexpr Bytes kMaxControlRequestSize = kib(16);
/// A host answers within one round of its loop; a hundred of those, then it is told as hung.
inline constexpr Duration kControlTimeout{10'000};
/// Between two looks at a lock that somebody holds.
inline constexpr Duration kLockPollInterval{20};

}  // namespace skep::coordinator
