// How `skep restore` replaces the cluster's history.
//
// One transaction pins the state UUID of the staged copy and starts an outage recovery
// (plan_recover.h). Only that copy has the new UUID, so the usual rules bootstrap from it, and no
// old position ever counts again. Each node sets its old data aside when it learns of the restore
// (agent/reconcilers/galera/restore). Until then, a new Galera cluster name keeps it apart.

#pragma once

#include <optional>
#include <vector>

#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

/// Returns the unfinished restore, even if a repair has suspended it, or null.
const Operation* unfinished_restore(const ClusterState& state);

/// Returns whether a restore is unfinished and has not switched to its copy yet.
bool is_staging_restore(const ClusterState& state);

/// Returns whether the unfinished restore is the seeding of a replica.
bool is_seeding(const ClusterState& state);

/// Returns the settings that the members have after the restore.
protocol::ServerSettings restored_settings(const ClusterState& state, const RestoreParams& params);

/// Returns whether a restore keeps clients away from all members, just before it switches.
bool is_draining_for_restore(const ClusterState& state);

/// Returns whether the cluster has switched to a restored copy, but not bootstrapped from it yet.
bool awaits_restored_bootstrap(const ClusterState& state);

/// Returns fact::kPredatesRestore.
bool predates_restore(const ClusterState& state, const NodeId& node);

protocol::RestoreSpec restore_spec(const ClusterState& state, const NodeId& node);

/// Returns why the cluster could not safely start from a restored copy now, or nullopt.
std::optional<Error> find_restore_obstacle(const PolicyInput& input);

/// Returns the entries that switch to the copy at fact::kStagedPosition on `source`.
std::vector<Entry> switch_to_staged_copy(const PolicyInput& input, const RestoreParams& params,
                                         const NodeId& source);

/// Refuses with Reason::OperationInProgress if a restore has yet to switch the data. Starting the
/// cluster continues any suspended operation, but must not replace the data as a side effect.
Result<void> check_no_suspended_restore(const Facts& facts);

}  // namespace skep::coordinator
