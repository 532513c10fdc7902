// Decides the next change to the manager's container.

#pragma once

#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/classic/manager/facts.h"

namespace skep::agent::manager {

/// Returns the next step, which is never a Wait and never needs a permit. Fails with
/// Reason::SwarmManagerDown if the manager keeps exiting or cannot use the node's certificate, and
/// with Reason::ImageArchiveMissing if the spec names no image.
Result<Decision> decide(const Facts& facts, const protocol::NodeSpec& spec);

}  // namespace skep::agent::manager
