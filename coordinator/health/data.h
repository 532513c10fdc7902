// The conditions about a member's data that stay critical until the operator acts.

#pragma once

#include "coordinator/model/ledger/cluster_state.h"
#include "coordinator/model/nodes/fleet.h"
#include "coordinator/model/policy_input.h"
#include "coordinator/model/view/condition.h"

namespace skep::coordinator {

/// Raises Reason::InconsistentDataSetAside or Reason::InterruptedDataSetAside for each directory
/// that awaits acknowledgement. The catalogs in `fleet` can explain why the node was expelled.
void check_set_aside_data(const Fleet& fleet, const NodeState& node, Conditions& conditions);

/// Raises Reason::DataDiffers if the last `skep verify --data` found the node to be an odd member.
void check_data_report(const NodeState& node, const ClusterState& state, Conditions& conditions);

/// Adds Reason::DataCorrupt if the member has failed to read one of its tables.
void check_corruption(const PolicyInput& input, const NodeState& node, Conditions& conditions);

}  // namespace skep::coordinator
