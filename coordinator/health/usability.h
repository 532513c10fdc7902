// Health checks for what applications see: unusable members, broken paths and a missing writer.
//
// Agents confirm a verdict before they report it, so most of these conditions apply at once.

#pragma once

#include "coordinator/model/nodes/fleet.h"
#include "coordinator/model/view/condition.h"

namespace skep::coordinator {

/// Adds the conditions of the node's member, and of the node's paths to the other members.
void check_usability(const Fleet& fleet, const NodeState& node, Tick now, Conditions& conditions);

/// Raises Reason::NoWriter if members are serving but none is the writer.
void check_writer(const Fleet& fleet, Tick now, Conditions& conditions);

}  // namespace skep::coordinator
