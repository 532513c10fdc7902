// Disk grants (`skep disk give`): the operator's single-use permission to erase and use a disk.

#pragma once

#include <optional>
#include <string>

#include "coordinator/policy/plan.h"

namespace skep::coordinator {

/// Returns the entries that record a grant, replacing the node's previous one. `disk` is the disk's
/// serial number, or its device path if it has none.
std::vector<Entry> disk_grant_entries(const ClusterState& state, const NodeId& node,
                                      const DiskGrantIntent& grant, Utc now);

/// Returns the disk of the node's open grant, if it has one.
std::optional<std::string> granted_disk(const ClusterState& state, const NodeId& node);

/// Closes a grant once its node has taken any disk for its data, or its machine no longer exists.
std::optional<Decision> end_disk_grant(const PolicyInput& input);

}  // namespace skep::coordinator
