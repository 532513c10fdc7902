// Moves the server role (Consul voter and swarm manager) between nodes as the roster or
// consul.servers changes.
//
// Every promotion comes before any demotion, so the number of voters never drops below what the
// cluster will have in the end. Running members change one at a time: each restarts Consul in its
// new role, under a permit. A new machine is promoted before it starts Consul. That can happen
// during a member's change, and fact::kChangingRole then names only the new machine.

#pragma once

#include <optional>

#include "coordinator/policy/plan.h"

namespace skep::coordinator {

/// Records the initial servers once the cluster is bootstrapped, and later each change of role.
std::optional<Decision> plan_server_roles(const PolicyInput& input);

/// Returns whether the node is a server, or is waiting for its promotion.
bool is_or_becomes_server(const PolicyInput& input, const NodeState& node);

/// Holds a new machine at Stage::Prepared until its turn to be promoted has come.
Gate gate_promotion(const PolicyInput& input, const NodeState& node);

/// Returns the online node whose role is changing or is the next to change, or null.
const NodeState* pending_role_change(const PolicyInput& input);

}  // namespace skep::coordinator
