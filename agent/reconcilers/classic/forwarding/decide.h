// Decides which forwarding entries of the overlay are missing or lead to the wrong host.

#pragma once

#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/classic/forwarding/facts.h"

namespace skep::agent::forwarding {

/// Returns one change that corrects all of them, or Satisfied. It never removes an entry.
Decision decide(const Facts& facts, const protocol::NodeSpec& spec);

}  // namespace skep::agent::forwarding
