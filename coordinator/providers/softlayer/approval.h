// Records exactly which orders and prices the operator approved. Pure.
//
// Before ordering, the provider recomputes the approval from the current skep.yaml and prices. It
// orders only the nodes for which nothing has changed.

#pragma once

#include <map>
#include <set>
#include <span>
#include <string>

#include "common/ids.h"
#include "coordinator/config/config.h"
#include "coordinator/providers/softlayer/price.h"

namespace skep::coordinator::softlayer {

/// Maps each approved node to a digest of its order and price.
using OrderApproval = std::map<NodeId, std::string>;

/// Returns an approval for every node in `quotes`.
OrderApproval make_approval(const Config& config, std::span<const Quote> quotes);

/// Returns the nodes that have the same digest in both arguments.
std::set<NodeId> approved_nodes(const OrderApproval& approved, const OrderApproval& current);

}  // namespace skep::coordinator::softlayer
