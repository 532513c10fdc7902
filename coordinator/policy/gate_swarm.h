// Ensures that exactly one node initializes the swarm.

#pragma once

#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

/// Returns the first online swarm manager whose Consul is ready (the `quorate` stage), or null.
const NodeState* choose_swarm_initializer(const PolicyInput& input);

/// Returns whether every manager has left the current swarm and no MariaDB server is running.
bool is_swarm_gone(const PolicyInput& input);

/// Returns whether the node may advance to the `swarmed` stage, or why not. The node that
/// initializes the swarm goes first, and the others wait until the swarm exists.
Gate gate_swarm(const PolicyInput& input, const NodeState& node);

}  // namespace skep::coordinator
