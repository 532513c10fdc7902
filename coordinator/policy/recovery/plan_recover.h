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

#include "common/time.h"
#include "coordinator/policy/plan.h"

namespace skep::coordinator {

/// How long Galera gets to restore its Primary Component: two attempts, each of which times out
/// after 34 s (galera.md 1.3).
inline constexpr Duration kPrimaryRestoreTimeout{70'000};
/// Replaces kPrimaryRestoreTimeout if the nodes have no saved membership (view) from which Galera
/// could restore the cluster. It only leaves time for a few health samples.
inline constexpr Duration kUnrestorableViewTimeout{10'000};

/// Returns the intent of the recovery in progress, or null.
const Intent* open_recovery(const ClusterState& state);

/// Returns the nodes that the recovery excludes, even those that are no longer in skep.yaml.
const std::vector<NodeId>& excluded_nodes(const Intent& recovery);

bool is_excluded_by_open_recovery(const ClusterState& state, const NodeId& node);

/// Returns whether any recovery excluded the node and it has not rejoined. Its data may have
/// diverged, so it is never chosen for a bootstrap.
bool is_excluded(const ClusterState& state, const NodeId& node);

/// Returns whether an excluded node was allowed to join, because it was not ahead of the cluster.
/// It may have joined while no coordinator was running, so whoever withdraws that permission must
/// also clear the exclusion.
bool is_readmitted(const ClusterState& state, const NodeId& node);

/// Returns whether the member must stop so that its final position can be read from disk. A member
/// of a Primary Component never has to.
bool is_fenced(const PolicyInput& input, const NodeState& node);

/// Returns whether a recovery has finished in this epoch and a member is Primary.
bool is_recovery_complete(const PolicyInput& input);

/// Opens if the requested recovery is safe: no member may be serving, every missing node is known
/// to be off, and all others are online, unpaused and in skep.yaml.
Gate gate_recovery(const PolicyInput& input);

/// Returns the `skep recover` command that excludes `nodes`, which are separated by spaces.
std::string recover_command(ProviderCapabilities provider, const std::string& nodes);

/// Returns a refusal if the cluster is in a full outage that only the operator can end.
std::optional<Error> check_outage(const PolicyInput& input);

/// Starts the requested recovery. With `recover: auto`, also starts one when all nodes are online
/// and Galera has failed to restore the Primary Component.
std::optional<Decision> begin_recovery(const PolicyInput& input);
/// Returns the entries that start a recovery in the next epoch, even while members are serving.
/// They end any recovery or bootstrap in progress, with `cause` as the outcome.
std::vector<Entry> force_recovery(const PolicyInput& input, const std::string& cause);
/// Restarts the recovery with any excluded nodes that came online before the bootstrap.
std::optional<Decision> readmit_returned_nodes(const PolicyInput& input);
/// Closes the intent once the bootstrap gate is open again.
std::optional<Decision> end_recovery(const PolicyInput& input);

/// Keeps an excluded node from joining until its position is known. Refuses with
/// Reason::ExcludedNodeAhead if it has transactions that the cluster lacks.
Gate gate_excluded(const PolicyInput& input, const NodeState& node);

}  // namespace skep::coordinator
