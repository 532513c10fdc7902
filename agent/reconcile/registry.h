// The list of all reconcilers, in the order in which they run.

#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent {

using Reconcilers = std::vector<std::unique_ptr<Reconciler>>;

/// Constructs one reconciler of each type, in that order.
template <typename... Each>
Reconcilers make_reconcilers(const Context& context) {
  Reconcilers reconcilers;
  reconcilers.reserve(sizeof...(Each));
  (reconcilers.push_back(std::make_unique<Each>(context)), ...);
  return reconcilers;
}

/// Builds the reconcilers for a context. Tests and the simulator can give the core their own.
using Registry = std::function<Reconcilers(const Context&)>;

/// Returns the production reconcilers: for teardown if the spec has `down`, else for bring-up.
Reconcilers default_registry(const Context& context);

}  // namespace skep::agent
