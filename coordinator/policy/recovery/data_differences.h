// What the ledger knows about members that hold different data.
//
// It stores which members agree with each other, not which are wrong: only the operator can tell.
// A resync moves a member into its donor's group, so the record also ends correctly if the majority
// is resynced from the minority.

#pragma once

#include <vector>

#include "coordinator/model/ledger/cluster_state.h"
#include "coordinator/model/ledger/data_report.h"
#include "protocol/report/catalog.h"

namespace skep::coordinator {

/// Returns the members outside the group that has a majority, or else outside group 0.
std::vector<NodeId> odd_members(const DataGroups& groups);

/// Returns the groups of the last verification. Acknowledging it does not remove them.
DataGroups recorded_data_groups(const ClusterState& state);

/// Returns whether the node is one of the odd_members() of the recorded groups.
bool has_odd_data(const ClusterState& state, const NodeId& node);

/// Returns whether the node is an odd member, or no other one is known to have the same rows.
bool has_unique_rows(const ClusterState& state, const NodeId& node);

/// Returns the tables that are known to differ, without the machines that have been removed since.
TableDifferences recorded_differences(const ClusterState& state);

/// Adds or replaces the entry of a table. Beyond 100 tables, it refines the one without a name.
void add_difference(TableDifference difference, TableDifferences& differences);

/// Returns the changes that replace the recorded differences. With `raise`, they need a new
/// acknowledgement.
FactUpdates record_differences(const ClusterState& state, TableDifferences differences,
                               bool raise = false);

/// Returns the changes that record that `node` now has the data of `donor`.
FactUpdates record_resync(const ClusterState& state, const NodeId& node, const NodeId& donor);

/// Returns whether two members' digests were valid at the same position. Otherwise a difference
/// between them may be a change that only one of them has reported.
bool share_a_seqno(const protocol::CatalogDigest& a, const protocol::CatalogDigest& b);

/// Returns the changes that clear Reason::DataDiffers and all latched conditions.
FactUpdates record_acknowledgement(const ClusterState& state);

}  // namespace skep::coordinator
