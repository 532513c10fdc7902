// What happens to a member that has a corrupt table.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/result.h"
#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

/// Returns the agent's result for `table`, or null if it has not read it since MariaDB started.
const protocol::TableCheck* find_table_check(const NodeState& node, const std::string& table);

/// Returns the table that is corrupt on the node, as in protocol::TableCheck, or "".
std::string corrupt_table(const ClusterState& state, const NodeState& node);

/// Returns the changes that make the ledger agree with the agents' latest checks. Usually empty.
FactUpdates record_corruption(const PolicyInput& input);

/// Return the members that the ledger knows to have a corrupt table, and those tables.
std::vector<NodeId> corrupt_members(const ClusterState& state);
std::vector<std::string> suspect_tables(const ClusterState& state);

/// Returns the member from which the service may resync `node` unasked. Otherwise it fails, with a
/// message that completes "Skep does not resync it by itself, because".
Result<NodeId> choose_donor_for_corrupt_member(const PolicyInput& input, const NodeState& node);

}  // namespace skep::coordinator
