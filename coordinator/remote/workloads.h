// Lists, over SSH, what others keep in the nodes' Docker.

#pragma once

#include <vector>

#include "common/processes.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/render/changes/rebuild.h"

namespace skep::coordinator {

/// Returns an entry for each machine of the roster. A failure is reported in Workloads::error.
std::vector<Workloads> list_workloads(const ClusterContext& context);

/// Parses lines such as "container NAME [LABEL]", "volume NAME" and "service NAME". A container
/// with a label is Skep's. The lists are complete only if the last line is "end".
Workloads parse_workloads(const NodeId& node, const Result<ProcessResult>& listing);

}  // namespace skep::coordinator
