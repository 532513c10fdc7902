// Handles the swarm states "pending" and "error".

#pragma once

#include "agent/reconcilers/docker/swarm/decide.h"

namespace skep::agent::swarm {

/// Returns the next step for a node that is still joining, is a member without quorum, or has a
/// failed swarm component.
Result<Decision> handle_pending_or_error(const Facts& facts, const Desired& desired);

}  // namespace skep::agent::swarm
