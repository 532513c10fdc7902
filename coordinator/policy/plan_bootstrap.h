// The planned entries around a seed: the epoch, its one seed, and what came of it.

#pragma once

#include <optional>

#include "common/time.h"
#include "coordinator/model/limits.h"
#include "coordinator/policy/gate_bootstrap.h"
#include "coordinator/policy/plan.h"

namespace skep::coordinator {

/// A seeder whose member does not run so long after it was told to seed is not seeding: the agent
/// starts a member within seconds.
inline constexpr Duration kBootstrapStartTimeout{20'000};
/// And rests, as after the fifth failure in a row: an epoch is not given up for one failure after
/// an engine's long restart, nor before a sample tells of the member that has just been started.
inline constexpr Duration kBootstrapIdleTimeout{2 * kHeartbeatInterval + kHeartbeatInterval / 2};

/// Of all whom a recovery does not leave out.
std::vector<RecoveredPosition> recovered_positions(const PolicyInput& input);

/// By these and the ledger; refused in a recovery while skep.yaml lacks a node.
BootstrapDecision decide_bootstrap(const PolicyInput& input);

/// A new epoch, where this one has had its seed and the cluster is not seeded in this round.
std::optional<Decision> raise_epoch(const PolicyInput& input);

/// The epoch's one seed, after the census; or the discovery that a Primary runs already.
std::optional<Decision> begin_bootstrap(const PolicyInput& input);

/// The seeder is Synced: the UUID is pinned.  Or the attempt is over, and may never be repeated.
std::optional<Decision> end_bootstrap(const PolicyInput& input);

}  // namespace skep::coordinator
