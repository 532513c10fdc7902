// Combines the routing reports of all nodes (agent/routing/README.md). Only recent reports count.

#pragma once

#include <cstdint>
#include <optional>

#include "coordinator/model/nodes/fleet.h"

namespace skep::coordinator {

/// Returns null if the node is silent or does not route.
const protocol::RoutingStatus* routing_report(const NodeState& node, Tick now);

/// Returns the highest version of the writer record that any node has reported, or 0.
std::uint64_t writer_version(const Fleet& fleet, Tick now);

/// Returns the machine in the newest writer record, or nullopt if there is none or it is down.
std::optional<NodeId> current_writer(const Fleet& fleet, Tick now);

/// Returns the verdict on a member, preferably that of its own agent. It is Unreachable only if
/// most reporting nodes agree.
protocol::MemberVerdict member_verdict(const Fleet& fleet, const NodeId& member, Tick now);

/// Returns whether applications can use the member for both reads and writes.
bool is_usable(const Fleet& fleet, const NodeId& member, Tick now);

}  // namespace skep::coordinator
