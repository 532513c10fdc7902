// Finds the point in a primary's repository from which its replica is seeded. This only reads.

#pragma once

#include <string>

#include "coordinator/cluster/cluster_context.h"
#include "protocol/backup/target.h"
#include "protocol/spec/backup.h"

namespace skep::coordinator {

/// Returns the latest restorable point in `repository`, which this computer reads.
Result<protocol::ResolvedTarget> find_seed_point(const ClusterContext& context,
                                                 const protocol::RepositoryAccess& repository);

/// The same on the first data node, which must have its agent.
Result<protocol::ResolvedTarget> find_seed_point_on_node(
    const ClusterContext& context, const protocol::RepositoryAccess& repository);

/// Returns whether a node may be able to read the repository at `location`, although this computer
/// has failed with `error`.
bool may_be_reachable_from_nodes(const Config& config, const std::string& location,
                                 const Error& error);

}  // namespace skep::coordinator
