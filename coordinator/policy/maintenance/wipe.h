// Decides whether a node's whole data disk may be erased, as its encryption requires.

#pragma once

#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

/// Fails with Reason::CannotEncryptDisk if the disk may hold anything that the other nodes cannot
/// give back: the only copy of the data or of the swarm's state, rows that differ, data that was
/// set aside, or binlogs that are not archived. Also fails unless all other nodes are serving.
Result<void> check_can_wipe(const PolicyInput& input, const NodeState& node);

/// Like check_no_unique_rows(), for an operation that is running. It goes by the conditions in the
/// ledger, which are up to half a minute old.
Result<void> check_has_not_diverged(const ClusterState& state, const NodeId& node);

/// Fails with Reason::CannotEncryptDisk if the mysql volume that `disk` asks for is too small for
/// the data of the serving `node`.
Result<void> check_data_will_fit(const protocol::DiskSpec& disk, const NodeState& node);

}  // namespace skep::coordinator
