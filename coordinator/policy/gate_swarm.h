// Gate before `swarmed`: the first manager is up; and who that is.

#pragma once

#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

/// Who makes the swarm: the first manager that is quorate.  Null: none is yet.
const NodeState* choose_swarm_initializer(const PolicyInput& input);

/// The swarm of this round was made, every manager says that its engine is in none, and no member
/// runs anywhere.
bool is_swarm_gone(const PolicyInput& input);

Gate gate_swarm(const PolicyInput& input, const NodeState& node);

}  // namespace skep::coordinator
