// Ensures that exactly one node creates the overlay network.

#pragma once

#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

/// Returns the first online manager that has joined the swarm, or null.
const NodeState* choose_network_creator(const PolicyInput& input);

/// The gate before the `networked` stage. Open for the creator, and for all once it has finished.
Gate gate_network(const PolicyInput& input, const NodeState& node);

}  // namespace skep::coordinator
