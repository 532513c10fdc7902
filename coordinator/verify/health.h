// The checks of `skep verify` that rely on the agents: conditions, accounts and schemas.

#pragma once

#include <vector>

#include "coordinator/cluster/cluster_context.h"
#include "coordinator/render/verify.h"

namespace skep::coordinator::verify {

/// Waits up to 20 s until the agents have read their accounts and schemas again. Returns a failed
/// check for each critical condition, unmet precondition and unreplicated table, or one that
/// passed.
std::vector<VerifyCheck> check_health(const ClusterContext& context);

}  // namespace skep::coordinator::verify
