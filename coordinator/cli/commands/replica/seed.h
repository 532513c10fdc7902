// The part of `skep replica seed` that the first `skep up` of a replica needs.

#pragma once

#include "coordinator/cli/change.h"
#include "coordinator/cli/invocation.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/model/request.h"

namespace skep::coordinator {

/// Returns whether the cluster is a replica without data. It is false if this user cannot read the
/// ledger. The coordinator then refuses to start such a cluster.
bool is_unseeded_replica(const ClusterContext& context);

/// Sets up the nodes as `request` asks, and then seeds the cluster instead of creating an empty
/// database, unless `request` stops at an earlier stage. It continues after an interruption.
Result<ChangeResult> seed_new_replica(const Invocation& invocation, const ClusterContext& context,
                                      UpRequest request);

}  // namespace skep::coordinator
