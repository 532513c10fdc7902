// The part of `skep verify` that --data adds.

#pragma once

#include <vector>

#include "coordinator/context/cluster_context.h"
#include "coordinator/model/nodes/machine.h"
#include "coordinator/render/verify.h"

namespace skep::coordinator::verify_data {

/// Compares the data of the Synced members, with progress on stderr. Has the coordinator record a
/// difference, or its absence if all members and tables could be compared.
std::vector<VerifyCheck> check_data(const Invocation& invocation, const ClusterContext& context,
                                    const std::vector<Machine>& machines);

}  // namespace skep::coordinator::verify_data
