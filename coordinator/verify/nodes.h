// Runs the probes of `skep verify` on all nodes, over SSH.

#pragma once

#include <vector>

#include "coordinator/cluster/cluster_context.h"
#include "coordinator/providers/provider.h"
#include "coordinator/render/verify.h"

namespace skep::coordinator::verify {

/// Queries each node's own tools, writes a row through each member, and evaluates the results.
std::vector<VerifyCheck> check_nodes(const ClusterContext& context,
                                     const std::vector<Machine>& machines);

}  // namespace skep::coordinator::verify
