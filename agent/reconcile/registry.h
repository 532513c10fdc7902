// Catalogue: every room there is, in the order in which a node climbs.

#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "agent/reconcile/context.h"
#include "agent/reconcile/reconciler.h"

namespace skep::agent {

using Reconcilers = std::vector<std::unique_ptr<Reconciler>>;

/// Makes the rooms for a goal.  The core is given one; tests and the simulation give theirs.
using Registry = std::function<Reconcilers(const Context&)>;

/// The real rooms; when the goal says `down`, those that have something to take
/// off, in reverse.
Reconcilers default_registry(const Context& context);

}  // namespace skep::agent
