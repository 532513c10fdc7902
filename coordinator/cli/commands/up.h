// Up: what `up` does once it may, and `replace` after it.

#pragma once

#include "coordinator/cli/commands/call.h"
#include "coordinator/cli/commands/place.h"

namespace skep::coordinator {

/// Goes on with replacements and cancellations, asks for the price unless `place` has an agreement,
/// makes it so, and tells how it ended; the exit status.
int bring_up(const Call& call, Place& place);

}  // namespace skep::coordinator
