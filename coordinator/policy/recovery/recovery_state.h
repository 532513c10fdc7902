// Queries about the recovery in progress (plan_recover.h) and the nodes that recoveries excluded.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

/// Returns the intent of the recovery in progress, or null.
const Intent* open_recovery(const ClusterState& state);

/// Returns the nodes that the recovery excludes, even those that are no longer in skep.yaml.
const std::vector<NodeId>& excluded_nodes(const Intent& recovery);

/// Returns the last position that the recovery's excluded nodes can share with the cluster, or
/// nullopt if it has not attempted a bootstrap.
std::optional<protocol::Position> divergence_point(const ClusterState& state,
                                                   const Intent& recovery);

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

/// Returns "epoch 4" or "epoch 4 without sw3", for messages.
std::string describe_recovery(const Intent& intent);

/// Returns true if the node is excluded and the cluster has not yet bootstrapped without it.
bool is_exclusion_pending(const ClusterState& state, const NodeId& node);

/// Returns the node's last Primary view. A member that was stopped for a recovery no longer has
/// one on disk, so the ledger's copy is used.
std::optional<protocol::SavedView> last_view(const PolicyInput& input, const NodeState& node);

/// Returns whether the node is online and its member reports that it is in a Primary Component.
bool is_primary(const NodeState& node);

/// Returns whether `nodes` contains `node`.
bool is_listed(const std::vector<NodeId>& nodes, const NodeId& node);

}  // namespace skep::coordinator
