// Keeps restic's locks from getting in the way.
//
// Any number of uploads can share the repository, but deleting needs it alone. A process that
// dies leaves its lock behind.

#pragma once

#include <cstdint>
#include <functional>

#include "agent/backup/restic/setup.h"
#include "common/result.h"

namespace skep::backup {

enum class LockMode : std::uint8_t { Shared, Exclusive };

/// Runs `command`, a restic call that locks the repository, once no call on this node conflicts.
/// If it fails with Reason::RepositoryLocked, removes stale locks and runs it again. Fails with
/// that reason if the repository stays locked for half a minute.
Result<void> with_repository_lock(const ResticSetup& setup, LockMode mode,
                                  const std::function<Result<void>()>& command);

}  // namespace skep::backup
