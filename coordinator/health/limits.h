// Limits shared by the health checks and their users.

#pragma once

#include "common/time.h"
#include "coordinator/model/limits.h"

namespace skep::coordinator {

/// A second look, before a state that a view change passes through is called one.
inline constexpr Duration kRecheckDelay{kHeartbeatInterval + kHeartbeatInterval / 4};

}  // namespace skep::coordinator
