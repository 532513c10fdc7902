// Purchase: what `plan` and `up` say of guests that cost money, and how an operator agrees.

#pragma once

#include <optional>
#include <string>
#include <variant>

#include "coordinator/cli/cluster_context.h"
#include "coordinator/model/view.h"
#include "coordinator/providers/softlayer/approval.h"

namespace skep::coordinator {

/// "order" and "price" in the place of "make"; nothing changes where nothing is to be bought, or
/// the provider sells nothing.  The exit status where it ends here, told.
std::optional<int> add_prices_to_plan(const Invocation& invocation, const ClusterContext& context,
                              View& view);

/// To which guests somebody agreed, by --order or by typing ORDER below their price; to none where
/// none are to be bought.  `replaced` has a guest, and is to have another.  Or the exit status
/// where nobody did, told.
std::variant<softlayer::OrderApproval, int> approve_orders(const Invocation& invocation,
                                                       const ClusterContext& context,
                                                       bool preapproved,
                                                       const std::optional<NodeId>& replaced = {});

}  // namespace skep::coordinator
