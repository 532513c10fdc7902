// Decides which endpoints and addresses in the cluster store belong to no container any more.

#pragma once

#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/classic/endpoints/facts.h"

namespace skep::agent::endpoints {

/// Returns the next change, or Satisfied. ../README.md has the rules.
Decision decide(const Facts& facts, const protocol::NodeSpec& spec);

}  // namespace skep::agent::endpoints
