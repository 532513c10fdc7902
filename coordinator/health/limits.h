// Limits shared by the health checks and their users.

#pragma once

#include "common/time.h"
#include "coordinator/model/limits.h"

namespace skep::coordinator {

/// Long enough for one more sample, so that a transient state during a view change is ignored.
inline constexpr Duration kRecheckDelay{kHeartbeatInterval + kHeartbeatInterval / 4};

}  // namespace skep::coordinator
