// Checks a node's clock against its time server, and against the other clocks of the cluster.

#pragma once

#include "coordinator/model/policy_input.h"
#include "coordinator/model/view/condition.h"

namespace skep::coordinator {

/// The largest acceptable error of a node's clock. More raises a warning and fails `skep verify`.
/// A synchronized clock is within milliseconds, and Consul and certificates tolerate seconds.
inline constexpr Duration kMaxClockOffset{500};

/// Adds Reason::ClockSkew. A time service does not notice a step at once, and follows a server that
/// is wrong. So a node is also named if it is far from the median of all nodes and the coordinator.
void check_clock(const PolicyInput& input, const NodeState& node, Conditions& conditions);

}  // namespace skep::coordinator
