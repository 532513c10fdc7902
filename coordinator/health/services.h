// Conditions of the services beside a member: its proxy, registrations in Consul, and swarm
// manager.

#pragma once

#include "coordinator/model/nodes/fleet.h"
#include "coordinator/model/view/condition.h"

namespace skep::coordinator {

/// Raises ProxyDown or VirtualIpUnavailable, with the evidence of the node's proxy reconciler.
void check_proxy_health(const NodeState& node, Conditions& conditions);

/// Raises the warning ContainerNotRegistered.
void check_registration(const NodeState& node, Conditions& conditions);

// Checks the managers of a classic swarm. The database does not need them, so nothing here is
// critical.

/// Raises SwarmManagerDown, SwarmNoPrimary or SwarmEngineUnhealthy for `node`, once the problem has
/// lasted for kManagerSettleTime. The agents measure that, so it needs no running service.
void check_manager_health(const Fleet& fleet, const NodeState& node, Conditions& conditions);

}  // namespace skep::coordinator
