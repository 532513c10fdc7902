// Gives each node a stable number, so that reordering skep.yaml changes nothing. The number
// determines the node's overlay address and which nodes are the servers of a new cluster.

#pragma once

#include <cstdint>
#include <string>

#include "coordinator/config/config.h"
#include "coordinator/model/ledger/cluster_state.h"

namespace skep::coordinator {

/// Returns the node's number, counted from 0, or `fallback` if the ledger has none.
std::uint32_t node_number(const ClusterState& state, const NodeId& node, std::size_t fallback);

/// Returns `config` with its nodes sorted by number. This is the "node order" that policies use.
Config sort_by_node_number(Config config, const ClusterState& state);

/// Returns the updates that give every configured node a unique number.
FactUpdates assign_node_numbers(const Config& config, const ClusterState& state);

/// Returns "10.78.0.11" for number 0 in 10.78.0.0/24, or "" if `subnet` is malformed.
std::string overlay_address(const std::string& subnet, std::uint32_t number);

}  // namespace skep::coordinator
