// Reminds the operator of credentials whose replacement has begun but not ended.

#pragma once

#include "coordinator/model/ledger/cluster_state.h"
#include "coordinator/model/view/condition.h"

namespace skep::coordinator {

/// Adds cluster-wide conditions. An unfinished operation has conditions of its own instead.
void check_rotations(const ClusterState& state, Conditions& conditions);

}  // namespace skep::coordinator
