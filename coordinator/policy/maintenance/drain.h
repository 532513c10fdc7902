// Takes clients off a node before planned work: an operation, or a change under a permit.
//
// Every spec marks the node as drained. The agents then move the writer if necessary, stop sending
// clients to its member, and close its proxy's ports. Once they have reported that, the node gets a
// task that waits for the remaining connections. Each wait is limited, and the work then proceeds.

#pragma once

#include <optional>

#include "coordinator/model/policy_input.h"
#include "coordinator/policy/plan.h"

namespace skep::coordinator {

/// The agents normally reroute within a second.
inline constexpr Duration kRerouteTimeout{10'000};

/// Returns the value of Peer::drained.
bool is_drained(const ClusterState& state, const NodeId& node);

/// Returns whether the latest reports show that new clients still reach the member or the proxy.
bool gets_new_clients(const Fleet& fleet, const NodeState& node);

/// Returns whether the changes for which `node` requests a permit would disconnect clients.
bool needs_drain_for_permit(const PolicyInput& input, const NodeState& node);

/// Returns whether the node has been granted the permit, but is not sent it until it is drained.
bool is_draining_for_permit(const ClusterState& state, const NodeId& node);

/// Returns the drain task for the spec of such a node, once it has been assigned.
std::optional<protocol::TaskSpec> permit_drain_task(const ClusterState& state, const NodeId& node);

/// Assigns that task, and ends the drain when the task has succeeded or the time is up.
std::optional<Decision> plan_permit_drain(const PolicyInput& input);

}  // namespace skep::coordinator
