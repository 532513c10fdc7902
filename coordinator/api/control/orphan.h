// Orphan: a changing command that nobody waits for any more: its terminal or script is gone, and it
// was told to survive that (nohup).

#pragma once

#include "coordinator/model/lock_holder.h"

namespace skep::coordinator {

/// The holder is such a one, and does what `mine` would do, for the same user of this computer.
bool is_orphan_of_same_command(const LockHolder& holder, const LockHolder& self);

/// Asks it to end in order, as Ctrl-C would; the lock shows when it has.
void terminate_orphan(const LockHolder& holder);

}  // namespace skep::coordinator
