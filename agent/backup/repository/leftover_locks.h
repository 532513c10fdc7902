// Removes the restic locks that failed or killed calls on this node have left behind. Only this
// node can tell that their processes are dead. Others would have to wait for them to expire.

#pragma once

#include <functional>

#include "agent/backup/restic/setup.h"
#include "common/result.h"

namespace skep::backup {

/// Runs `command`, which locks the repository. Leaves a marker in the cache unless it succeeds.
Result<void> with_lock_marker(const ResticSetup& setup,
                              const std::function<Result<void>()>& command);

/// Call this periodically. It runs restic only if a call that has ended left a marker.
void remove_leftover_locks(const ResticSetup& setup);

}  // namespace skep::backup
