// Limits shared by the health checks and their users.

#pragma once

#include "common/time.h"
#include "coordinator/model/limits.h"

namespace skep::coordinator {

/// How long a health check waits before it reports a problem that may be transient, for example
/// during a change of Galera's membership. One more health sample arrives in this time.
inline constexpr Duration kRecheckDelay{kHeartbeatInterval + kHeartbeatInterval / 4};

}  // namespace skep::coordinator
