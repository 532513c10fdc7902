// skep import --from, status, cutover and abort. See coordinator/import/live/README.md.

#pragma once

#include "coordinator/cli/commands/commands.h"
#include "coordinator/import/live/destination.h"

namespace skep::coordinator::live_import {

/// Prints the result, and returns the exit status.
Result<int> run_live_import(const Invocation& invocation, const ClusterContext& context,
                            const ImportOptions& options, const Destination& destination);

}  // namespace skep::coordinator::live_import
