// Shows the price of new machines and asks the operator to approve it. If the provider's machines
// cost nothing, these functions do nothing.

#pragma once

#include <optional>
#include <span>
#include <variant>

#include "coordinator/cli/invocation.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/model/ledger/operation.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

/// Returns the machines that `skep up` would have to buy.
Result<std::vector<NodeConfig>> machines_to_buy(const ClusterContext& context);

/// Replaces the plan's Create lines with orders and their prices.
Result<void> add_prices_to_plan(const Invocation& invocation, const ClusterContext& context,
                                View& view);

/// Shows the price of a new machine for each of `machines`, and prompts once for "ORDER" unless
/// `preapproved`. Returns the value for Request::approved_orders.
Result<OrderApproval> approve_orders(const Invocation& invocation, const ClusterContext& context,
                                     std::span<const NodeConfig> machines, bool preapproved);

/// Like approve_orders(), for the machines that `skep up` would have to buy.
Result<OrderApproval> approve_missing_machines(const Invocation& invocation,
                                               const ClusterContext& context, bool preapproved);

}  // namespace skep::coordinator
