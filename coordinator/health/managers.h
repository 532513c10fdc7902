// Checks the managers of a classic swarm. The database does not need them, so nothing here is
// critical.

#pragma once

#include "coordinator/model/nodes/fleet.h"
#include "coordinator/model/view/condition.h"

namespace skep::coordinator {

/// Raises SwarmManagerDown, SwarmNoPrimary or SwarmEngineUnhealthy for `node`, once the problem has
/// lasted for kManagerSettleTime. The agents measure that, so it needs no running service.
void check_manager_health(const Fleet& fleet, const NodeState& node, Conditions& conditions);

}  // namespace skep::coordinator
