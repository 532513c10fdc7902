// Reason codes for applications, the proxy and the routing of clients.

#pragma once

#include "common/reason.h"

namespace skep::Reason::inline clients_codes {

constexpr int kList = 7;

// clang-format off
// Applications on the nodes.
REASON(ContainerNotRegistered)  // A container's published ports cannot be registered in Consul.

// The proxy and planned changes of the writer.
REASON(AwaitingProxy)  // HAProxy or keepalived has not loaded its configuration yet.
REASON(ProxyDown)  // The node's HAProxy is not running or not responding.
REASON(VirtualIpUnavailable)  // The node cannot hold the virtual IP.
REASON(CannotBeWriter)  // The member that a switchover needs cannot take writes.
REASON(SwitchoverFailed)  // The agents did not move the writer as requested.

// Routing of clients.
REASON(MemberReadOnly)  // The member rejects the writes of applications.
REASON(MemberStale)  // The member answers queries with data that is far behind the others'.
REASON(MemberNotReplicating)  // wsrep_on is OFF, so writes would stay on this member.
REASON(MemberRejectsQueries)  // The member is in the cluster, but fails applications' queries.
REASON(ClientPathBroken)  // The node cannot reach a member that the other nodes can.
REASON(RoutingTablesUnusable)  // The agent cannot log in as skep_monitor or read its tables.
REASON(NoWriter)  // Members are serving, but none is the writer.
REASON(EndpointNotReady)  // The members are serving, but a proxy or DNS does not lead to them.

// Scheduled events.
REASON(EventsNotRunning)  // event_scheduler is on, but the writer cannot start it.
REASON(EventsHeld)  // Some events are off, although nobody has disabled them.
// clang-format on

}  // namespace skep::Reason::inline clients_codes
