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
inline constexpr Duration kSeedPatience{20'000};
/// And rests, as after the fifth failure in a row: an epoch is not given up for one failure after
/// an engine's long restart, nor before a sample tells of the member that has just been started.
inline constexpr Duration kSeedRests{2 * kHeartbeat + kHeartbeat / 2};

/// Of all whom a recovery does not leave out.
std::vector<Census> censuses(const Situation& situation);

/// By these and the ledger; refused in a recovery while skep.yaml lacks a node.
SeedChoice who_seeds(const Situation& situation);

/// A new epoch, where this one has had its seed and the cluster is not seeded in this round.
std::optional<Planned> raise_epoch(const Situation& situation);

/// The epoch's one seed, after the census; or the discovery that a Primary runs already.
std::optional<Planned> begin_seed(const Situation& situation);

/// The seeder is Synced: the UUID is pinned.  Or the attempt is over, and may never be repeated.
std::optional<Planned> end_seed(const Situation& situation);

}  // namespace skep::coordinator
