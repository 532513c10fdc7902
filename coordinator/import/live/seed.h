// The physical seed: the copy comes from a mariadb-backup stream, and replaces the cluster's data.

#pragma once

#include "coordinator/import/live/inspection.h"
#include "coordinator/import/live/saved_seed.h"
#include "coordinator/import/live/start.h"

namespace skep::coordinator::live_import {

/// Has the writer's node unpack `request.seed`, and checks it. Unless this is a dry run, it then
/// saves the seed and switches the cluster to it, which leaves `destination` up to date. The
/// cluster then has the tables, but none of their accounts, views and stored programs.
Result<SavedSeed> switch_to_seed(Destination& destination, const StartRequest& request,
                                 const BothSides& sides, const OnProgress& on_progress);

/// Creates those. It can be repeated.
Result<void> load_seed_definitions(const Member& member, const Definitions& definitions);

}  // namespace skep::coordinator::live_import
