// The part of `skep up` that `skep restore` needs to create a cluster.

#pragma once

#include <variant>

#include "coordinator/cli/commands/commands.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/model/request.h"

namespace skep::coordinator {

/// Checks the inputs and new hosts, and has the price of new machines approved. Returns the request
/// to run.
Result<UpRequest> prepare_up(const Invocation& invocation, const ClusterContext& context,
                             const UpOptions& options);

}  // namespace skep::coordinator
