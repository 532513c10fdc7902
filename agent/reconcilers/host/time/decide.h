// Decides whether the host's clock is synchronized well enough to continue.

#pragma once

#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/host/time/facts.h"

namespace skep::agent::time {

/// Starts an installed time service, then waits until the offset is at most one second. Refuses
/// with Reason::NoTimeService if none is installed. Only a new node waits or refuses: one that has
/// been in the cluster before (Facts::joined_quorum) must come back regardless.
Result<Decision> decide(const Facts& facts);

}  // namespace skep::agent::time
