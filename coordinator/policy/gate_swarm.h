// Ensures that exactly one node initializes the swarm.

#pragma once

#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

/// Returns the first online manager that has reached the `quorate` stage, or null.
const NodeState* choose_swarm_initializer(const PolicyInput& input);

/// Returns whether every manager has left this incarnation's swarm and no member is running.
bool is_swarm_gone(const PolicyInput& input);

/// The gate before the `swarmed` stage. Open for the initializer, and for all once it has finished.
Gate gate_swarm(const PolicyInput& input, const NodeState& node);

}  // namespace skep::coordinator
