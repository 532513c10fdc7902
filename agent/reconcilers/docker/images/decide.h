// Decides which image to pull next, and when to flush pulled layers to disk.

#pragma once

#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/docker/images/facts.h"
#include "common/result.h"

namespace skep::agent::images {

/// Returns the next step. `node` is used only in the advice for a failed pull.
Result<Decision> decide(const Facts& facts, const NodeId& node);

}  // namespace skep::agent::images
