// The parts of `skep status` that describe the swarm. Pure.

#pragma once

#include <string>

#include "coordinator/model/nodes/managers.h"
#include "coordinator/model/view/json_output.h"

namespace skep::coordinator {

/// Returns the node's entry in the SWARM column, such as "leader" or "replica, Healthy", or "".
std::string swarm_cell(const View& view, const NodeView& node);

/// Returns "primary sw1, replicas sw2 sw3; 3 of 3 engines Healthy", for example.
std::string describe_managers(const ManagerSummary& managers);

/// Returns a line about a classic swarm, or "" in swarm mode.
std::string swarm_headline(const View& view);

/// Describes the managers and engines of a classic swarm.
void classic_swarm_fields(Fields& f, const View& view);

}  // namespace skep::coordinator
