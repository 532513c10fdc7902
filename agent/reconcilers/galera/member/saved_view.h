// Decides when a stopped member may start with its saved view (gvwstate.dat). Each await function
// returns nullopt if its rule allows the start. agent/clients/last_view.h explains the rules.

#pragma once

#include <optional>

#include "agent/reconcilers/galera/member/decide.h"

namespace skep::agent::galera {

/// Returns whether the member may restore its saved view after a full outage.
bool may_restore_view(const Facts& facts, const Desired& desired);

/// A member that died during DDL can only join a Primary Component that others have formed.
Wait await_primary_after_ddl();

/// Any member with a saved view may have been evicted since, so Consul must be checked first. A
/// partial view is restored only if a member served in it (last_view.h). A bootstrap skips both
/// checks.
std::optional<Wait> await_restorable_view(const Facts& facts, const Desired& desired);

/// Without its saved view, the member can only join an existing Primary Component.
Change discard_saved_view(const Desired& desired);

/// A member starts with its saved view only after the other members of that view have stopped
/// (last_view.h). Waiting for an unreachable one costs nothing, since the view cannot be restored
/// without it. Waiting to be evicted even saves time, because the cluster rejects the member until
/// then: it was Synced 9 s after a crash instead of 16 to 26 s.
std::optional<Wait> await_view_peers(const Facts& facts, const Desired& desired);

/// Waits until all evicted members have stopped. An unreachable one is killed by its own agent
/// within the timeout (join.cc).
std::optional<Wait> await_evicted_peers(const Facts& facts, const Desired& desired,
                                        const Change& start);

/// Starting now would keep the members of the last view from restoring it (last_view.h).
std::optional<Wait> await_primary(const Facts& facts, const Desired& desired, const Change& start);

}  // namespace skep::agent::galera
