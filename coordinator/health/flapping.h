// Finds the node whose link or member keeps failing and coming back.
//
// Every commit waits for every member, until Galera drops one that has been silent for about six
// seconds. A node that fails for good thus costs one pause. One that flaps costs one each time, and
// looks healthy in between.

#pragma once

#include "coordinator/model/policy_input.h"
#include "coordinator/model/view/condition.h"

namespace skep::coordinator {

/// Adds Reason::LinkUnstable if the overlay network keeps losing the node's packets, and otherwise
/// Reason::MemberFlapping if the other nodes keep finding its member down or silent.
void check_flapping(const PolicyInput& input, const NodeState& node, Conditions& conditions);

}  // namespace skep::coordinator
