// Recovery from a full outage: bootstraps Galera again from the node with the highest position
// (seqno), under a new epoch (attempt number). It deletes no data. See galera.md 2.5.
//
// One transaction records the recovery (a RecoveryIntent), marks the cluster as not bootstrapped
// ("closes the bootstrap gate") and withdraws each node's permission to start MariaDB.
// Non-Primary members are then stopped, so that their positions cannot change, and the usual
// bootstrap rules apply.
//
// The operator can exclude nodes that are off, so that the recovery does not wait for them.
// An excluded node may return with transactions that no other node has. If it rejoined by IST, all
// members would be Synced but have different data. A recovery that excludes a node therefore
// renames the Galera cluster, and lets the node start with the new name only if it is not ahead.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "coordinator/policy/plan.h"

namespace skep::coordinator {

/// Starts the requested recovery. With `recover: auto`, also starts one when all nodes are online
/// and Galera has failed to restore the Primary Component.
std::optional<Decision> begin_recovery(const PolicyInput& input);
/// Returns the entries that start a recovery in the next epoch, even while members are serving.
/// They end any recovery or bootstrap in progress, with `cause` as the outcome.
std::vector<Entry> force_recovery(const PolicyInput& input, const std::string& cause);
/// Restarts the recovery with any excluded nodes that came online before the bootstrap.
std::optional<Decision> include_returned_nodes(const PolicyInput& input);
/// Closes the intent once the bootstrap gate is open again.
std::optional<Decision> end_recovery(const PolicyInput& input);

}  // namespace skep::coordinator
