// Decides when to generate a key, and when to install or repair an identity.

#pragma once

#include <vector>

#include "agent/reconcile/reconciler.h"
#include "agent/reconcile/serving.h"
#include "agent/reconcilers/certificates/facts.h"

namespace skep::agent::certificates {

struct Member {
  Serving serving = Serving::Unknown;
  bool has_peers = true;
};

/// Returns whether the member is not running, and must not start with the installed files.
bool blocks_start(const Facts& facts, const Member& member);

/// Returns the next step. If an identity cannot be installed now, that is a wait if it blocks the
/// start, and otherwise an error that the node tolerates.
Result<Decision> decide(const std::vector<Facts>& all, const Member& member);

}  // namespace skep::agent::certificates
