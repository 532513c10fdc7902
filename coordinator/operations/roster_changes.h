// The ledger entries that add a machine to the roster (model/nodes/roster.h) or delete one from it.

#pragma once

#include <string>
#include <vector>

#include "coordinator/model/policy_input.h"

namespace skep::coordinator::operations {

/// Returns `old` with the addresses of `host`, an element of ReplaceParams::addresses.
NodeConfig with_host(NodeConfig old, const std::string& host);

/// Returns the entries that add the successor of `old`, which `params` must name.
std::vector<Entry> add_successor(const PolicyInput& input, const ReplaceParams& params,
                                 const NodeConfig& old);

/// Returns the entries that forget a machine that `operation` has destroyed. Its successor, if it
/// has one, becomes the node's current machine.
std::vector<Entry> forget_machine(const PolicyInput& input, const Operation& operation,
                                  const NodeState& node);

/// Returns the entries that move a lost machine from the roster to the kept machines, and put its
/// successor in its place.
std::vector<Entry> keep_machine(const PolicyInput& input, const Operation& operation,
                                const NodeState& node);

/// Returns the entries that forget all machines and their data, so that `skep up` starts afresh.
std::vector<Entry> forget_cluster(const ClusterState& state);

}  // namespace skep::coordinator::operations
