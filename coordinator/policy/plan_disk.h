// Disks that a person gave (`skep disk give`): told to the node until its claim stands, and used
// once.

#pragma once

#include <optional>
#include <string>

#include "coordinator/policy/plan.h"

namespace skep::coordinator {

/// A person gives a disk of this node, by its serial or place; what was given there before is not
/// any more.
Result<void> grant_disk(Ledger& ledger, const NodeId& node, const std::string& disk, Utc now);

/// The disk that was given on this node and is not taken yet, by its serial or place.
std::optional<std::string> granted_disk(const ClusterState& state, const NodeId& node);

/// Ends it when the node's partition room stands: the disk was taken, or another one is claimed;
/// and when its machine is gone.
std::optional<Decision> end_disk_grant(const PolicyInput& input);

}  // namespace skep::coordinator
