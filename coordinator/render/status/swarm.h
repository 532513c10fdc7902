// The parts of `skep status` that describe the swarm. Pure.

#pragma once

#include <string>

#include "common/json.h"
#include "coordinator/model/nodes/managers.h"

namespace skep::coordinator {

/// Returns the node's entry in the SWARM column, such as "leader" or "replica, Healthy", or "".
std::string swarm_cell(const View& view, const NodeView& node);

/// Returns "primary sw1, replicas sw2 sw3; 3 of 3 engines Healthy", for example.
std::string describe_managers(const ManagerSummary& managers);

/// Returns a line about a classic swarm, or "" in swarm mode.
std::string swarm_headline(const View& view);

/// Adds the key classic_swarm to `status` if the cluster has such a swarm.
void add_swarm_json(const View& view, Json& status);

}  // namespace skep::coordinator
