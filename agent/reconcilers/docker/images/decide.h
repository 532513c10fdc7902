// Which image to pull next, and whether what was pulled is on the disk.

#pragma once

#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/docker/images/facts.h"
#include "common/result.h"

namespace skep::agent::images {

/// `node`: where a person makes room.
Result<Decision> decide(const Facts& facts, const NodeId& node);

}  // namespace skep::agent::images
