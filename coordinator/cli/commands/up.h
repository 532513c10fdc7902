// The part of `skep up` that `skep replace` also runs.

#pragma once

#include "coordinator/cli/cluster_context.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/invocation.h"

namespace skep::coordinator {

/// Resumes unfinished replacements and cancellations, asks for approval of orders unless `context`
/// already has it, and applies skep.yaml. Prints the result and returns the exit status.
int bring_up(const Invocation& invocation, const UpOptions& options, ClusterContext& context);

}  // namespace skep::coordinator
