// The check of `skep verify` for the managers of a classic swarm.

#pragma once

#include "coordinator/cluster/cluster_context.h"
#include "coordinator/model/view/view.h"
#include "coordinator/render/verify.h"

namespace skep::coordinator::verify {

/// Passes if every server's manager responds, exactly one is the primary, and each of them lists
/// every node as Healthy. Pure.
VerifyCheck evaluate_managers(const View& view);

/// Waits up to a minute for that, as managers take time to settle after a restart. The check is
/// skipped if the cluster has no managers.
VerifyCheck check_managers(const ClusterContext& context);

}  // namespace skep::coordinator::verify
