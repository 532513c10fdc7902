// Decides whether a node's whole data disk may be erased, as its encryption requires.

#pragma once

#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

/// Fails with Reason::CannotEncryptDisk if the disk may hold anything that the other nodes cannot
/// give back: the only copy of the data or of the swarm's state, rows that differ, or data that was
/// set aside. Also fails unless all other nodes are serving.
Result<void> check_can_wipe(const PolicyInput& input, const NodeState& node);

}  // namespace skep::coordinator
