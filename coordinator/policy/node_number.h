// Number: what a node is told apart by for as long as the ledger knows it, wherever the YAML names
// it.  Its address in the overlay follows from it, and who are servers and managers.  Pure.

#pragma once

#include <cstdint>
#include <string>

#include "coordinator/config/config.h"
#include "coordinator/model/cluster_state.h"

namespace skep::coordinator {

/// From 0 on; nothing on record: the node's place in order.
std::uint32_t node_number(const ClusterState& state, const NodeId& node, std::size_t fallback);

/// The nodes by their numbers, wherever the YAML names them.
Config sort_by_node_number(Config config, const ClusterState& state);

/// The facts that number whoever has none, never by another's number.
FactUpdates assign_node_numbers(const Config& config, const ClusterState& state);

/// "10.78.0.11", of number 0 in 10.78.0.0/24.
std::string overlay_address(const std::string& subnet, std::uint32_t number);

}  // namespace skep::coordinator
