// Runs the host checks before a command changes anything, and prints their problems.

#pragma once

#include <span>

#include "coordinator/cli/invocation.h"
#include "coordinator/cluster/cluster_context.h"

namespace skep::coordinator {

/// Inspects the hosts that have not joined, and their paths to all others. Connects to no host if
/// all have joined. Prints any problems, and fails if `skep up` must stop.
Result<void> check_new_hosts(const Invocation& invocation, const ClusterContext& context);

/// Like check_new_hosts(), for all hosts as they will be once Docker and Consul have been erased.
Result<void> check_before_rebuild(const Invocation& invocation, const ClusterContext& context);

/// Like check_new_hosts(), for the sizes of `machines` that are about to be bought.
Result<void> check_before_buying(const Invocation& invocation, const ClusterContext& context,
                                 std::span<const NodeConfig> machines);

}  // namespace skep::coordinator
