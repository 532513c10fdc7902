// Tells the planned work of an operation from a failure, for health checks, status and alerts.

#pragma once

#include <optional>
#include <string>

#include "coordinator/model/ledger/cluster_state.h"
#include "coordinator/model/nodes/fleet.h"

namespace skep::coordinator {

/// If an operation has taken `node` out of service or is setting it up, returns a description:
/// "operation 14 (Reboot sw2): Stop the member". A blocked operation does not count, because its
/// node may stay out of service indefinitely. Nor does a failure that the operation has not caused,
/// such as a power cut while it restarts the member.
std::optional<std::string> planned_maintenance(const ClusterState& state, const NodeState& node);

}  // namespace skep::coordinator
