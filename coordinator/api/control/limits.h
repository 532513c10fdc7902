// Limits shared by both ends of the control socket.

#pragma once

#include "common/time.h"
#include "common/units.h"

namespace skep::coordinator {

inline constexpr Bytes kMaxControlResponseSize = mib(16);
/// The largest request is a recovery that lists 64 names of 63 characters twice.
inline constexpr Bytes kMaxControlRequestSize = kib(16);
/// The coordinator normally responds within one loop iteration. After 100, it counts as hung.
inline constexpr Duration kControlTimeout{10'000};
/// How often a lock that another process holds is tried again.
inline constexpr Duration kLockPollInterval{20};

}  // namespace skep::coordinator
