// Up: what `up` does once it may, and `replace` after it.

#pragma once

#include "coordinator/cli/cluster_context.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/invocation.h"

namespace skep::coordinator {

/// Goes on with replacements and cancellations, asks for the price unless `place` has an agreement,
/// makes it so, and tells how it ended; the exit status.
int bring_up(const Invocation& invocation, const UpOptions& options, ClusterContext& context);

}  // namespace skep::coordinator
