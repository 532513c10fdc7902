// Limits shared by both ends of the control socket.

#pragma once

#include "common/time.h"
#include "common/units.h"

namespace skep::coordinator {

inline constexpr Bytes kMaxControlResponseSize = mib(16);
/// The size limit of a request. It fits a recovery that lists 64 names of 63 characters twice.
inline constexpr Bytes kMaxControlRequestSize = kib(16);
/// How long to wait for a response before the coordinator counts as hung. It normally responds
/// within one iteration of its event loop, and this allows for 100.
inline constexpr Duration kControlTimeout{10'000};
/// How often a lock that another process holds is tried again.
inline constexpr Duration kLockPollInterval{20};

}  // namespace skep::coordinator
