// Limits shared by several parts of the core.

#pragma once

#include "common/time.h"

namespace skep::coordinator {

/// A node that makes no progress for this long is stuck. This must exceed the agent's longest
/// silent step, a package transaction of 5 minutes.
inline constexpr Duration kStallTimeout{360'000};

}  // namespace skep::coordinator
