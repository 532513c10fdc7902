// What happens to a member whose data is corrupt.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

/// Stands for the corrupt table of a member that cannot even start on its data.
inline constexpr std::string_view kAllTables = "*";

/// Returns the table that is corrupt on the node, as in protocol::TableCheck, or kAllTables, or "".
std::string corrupt_table(const ClusterState& state, const NodeState& node);

/// Returns the error by which the agent now knows that `table` is corrupt, or "".
std::string corruption_error(const NodeState& node, const std::string& table);

/// Returns the changes that make the ledger agree with the agents' latest checks. Usually empty.
FactUpdates record_corruption(const PolicyInput& input);

/// Return the members that the ledger knows to have a corrupt table, and those tables.
std::vector<NodeId> corrupt_members(const ClusterState& state);
std::vector<std::string> suspect_tables(const ClusterState& state);

/// Returns the member from which the service may resync `node` unasked. Otherwise it fails, with a
/// message that completes "Skep does not resync it by itself, because".
Result<NodeId> choose_donor_for_corrupt_member(const PolicyInput& input, const NodeState& node);

}  // namespace skep::coordinator
