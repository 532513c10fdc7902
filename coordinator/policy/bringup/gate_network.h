// Ensures that exactly one node creates the Docker overlay network.

#pragma once

#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

/// Returns whether the node may advance to the `networked` stage, or why not. The node that creates
/// the network goes first, and the others wait until the network exists.
Gate gate_network(const PolicyInput& input, const NodeState& node);

}  // namespace skep::coordinator
