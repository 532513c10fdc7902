// Decides when a node may rebuild damaged state from what the other nodes know.

#pragma once

#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

/// Returns whether the node may set aside its copy of the group's state, and join again. That
/// requires that its service keeps failing, that it is the first such node, and that the other
/// nodes have a majority and a leader without it.
bool may_reset_state(const PolicyInput& input, const NodeState& node, protocol::RaftGroup group);

/// Returns whether the node's agent has lost its term, and may take it from this coordinator.
///
/// A newer coordinator would have reached a majority of all nodes, possibly with this one. So most
/// of the others must be online, which they are not for a coordinator that they have fenced. Nodes
/// that have lost their term too, are excluded or are being removed do not count.
bool may_relearn_term(const PolicyInput& input, const NodeState& node);

}  // namespace skep::coordinator
