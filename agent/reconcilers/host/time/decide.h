// What is missing until this host's clock is kept and its offset known.

#pragma once

#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/host/time/facts.h"

namespace skep::agent::time {

Result<Decision> decide(const Facts& facts);

}  // namespace skep::agent::time
