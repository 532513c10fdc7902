// Decides which service users and groups to create.

#pragma once

#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/host/users/facts.h"

namespace skep::agent::users {

/// Refuses with Reason::UserIdInUse if another entry has the ID or the name of a service user.
Result<Decision> decide(const Facts& facts, const NodeId& node);

}  // namespace skep::agent::users
