// Detects and stops an orphan: a `skep` command that still holds the lock for changing the cluster
// (change_lock.h) although its terminal or parent script has exited, as happens with nohup.

#pragma once

#include "coordinator/model/lock_holder.h"

namespace skep::coordinator {

/// Returns true if `holder` is an orphan with the same command, user and host as `self`.
bool is_orphan_of_same_command(const LockHolder& holder, const LockHolder& self);

/// Sends SIGTERM and returns at once. The orphan releases the lock when it has stopped.
void terminate_orphan(const LockHolder& holder);

}  // namespace skep::coordinator
