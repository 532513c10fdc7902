// What the commands that cancel billed guests (virtual servers) share.

#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "common/result.h"
#include "coordinator/cli/invocation.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/model/view/view.h"
#include "coordinator/providers/billing_account.h"
#include "coordinator/render/changes/guests.h"

namespace skep::coordinator {

/// Refuses with Reason::WrongAccount if the account lacks the guest of a node that is still in the
/// cluster. The guest then belongs to another account, which would keep paying for it.
Result<void> refuse_if_wrong_account(const ClusterContext& context, const View& view,
                                     std::span<const NodeId> nodes);

/// Requires a confirmation phrase that lists the IDs of `targets`.
Result<void> confirm_cancellation(const Confirmation& confirmation, const std::string& cluster,
                                  const std::vector<BilledGuest>& targets);

/// Cancels `targets` in order and stops at the first error. Earlier cancellations are final.
Result<void> cancel_guests(BillingAccount& account, const std::vector<BilledGuest>& targets);

/// Prints `message`, or a JSON document that also lists the guests. Returns exit status 0.
int print_guests_result(const Invocation& invocation, const std::string& cluster,
                        const std::vector<BilledGuest>& cancelled, const std::string& message);

}  // namespace skep::coordinator
