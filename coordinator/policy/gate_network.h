// Gate before `networked`: the overlay is created once, by one node.

#pragma once

#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

/// Who creates the overlay: the first manager that is swarmed.  Null: none is yet.
const NodeState* choose_network_creator(const PolicyInput& input);

Gate gate_network(const PolicyInput& input, const NodeState& node);

}  // namespace skep::coordinator
