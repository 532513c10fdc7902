// Shows the price of SoftLayer guests (virtual servers) and asks the operator to approve it.

#pragma once

#include <optional>
#include <string>
#include <variant>

#include "coordinator/cli/cluster_context.h"
#include "coordinator/model/view.h"
#include "coordinator/providers/softlayer/approval.h"

namespace skep::coordinator {

/// For SoftLayer, replaces the plan's Create lines with orders and their prices, and lists guests
/// that are no longer in skep.yaml. On failure, prints the error and returns the exit status.
std::optional<int> add_prices_to_plan(const Invocation& invocation, const ClusterContext& context,
                                      View& view);

/// Shows the price of the missing guests and prompts for "ORDER", unless `preapproved`. `replaced`
/// is a node that needs a new guest although it has one.
///
/// Returns the approved orders, which may be none. If the operator declines or SoftLayer fails,
/// prints the error and returns the exit status.
std::variant<softlayer::OrderApproval, int> approve_orders(
    const Invocation& invocation, const ClusterContext& context, bool preapproved,
    const std::optional<NodeId>& replaced = {});

}  // namespace skep::coordinator
