// A manager's changes to the swarm's node list: promotions, demotions and removals.

#pragma once

#include <optional>

#include "agent/reconcilers/docker/swarm/decide.h"

namespace skep::agent::swarm {

/// The entry is down, so demoting it can only help quorum.
Change demote_stale_entry(const StaleEntry& entry);

/// Removes the entry once it has left Raft. Only the node whose addresses it holds waits for that;
/// other managers leave it for a later pass.
std::optional<Decision> remove_stale_entry(const StaleEntry& entry);

/// Demotes a manager that is down and should no longer be one, since it counts against quorum. An
/// unlisted third manager is kept until it has a replacement: two managers would tolerate no
/// failure either, and its name may just be misspelled in skep.yaml.
std::optional<Change> demote_departed_manager(const Facts& facts, const Desired& desired);

/// Promotes or demotes a live node whose role differs from the spec.
std::optional<Change> assign_role(const Facts& facts, const Desired& desired);

}  // namespace skep::agent::swarm
