// Checks that a node's HAProxy and keepalived are running.

#pragma once

#include "coordinator/model/nodes/fleet.h"
#include "coordinator/model/view/condition.h"

namespace skep::coordinator {

/// Raises ProxyDown or VirtualIpUnavailable, with the evidence of the node's proxy reconciler.
void check_proxy_health(const NodeState& node, Conditions& conditions);

}  // namespace skep::coordinator
