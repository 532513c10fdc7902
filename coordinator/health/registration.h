// Reports the containers that an agent could not register in Consul.

#pragma once

#include "coordinator/model/nodes/fleet.h"
#include "coordinator/model/view/condition.h"

namespace skep::coordinator {

/// Raises the warning ContainerNotRegistered.
void check_registration(const NodeState& node, Conditions& conditions);

}  // namespace skep::coordinator
