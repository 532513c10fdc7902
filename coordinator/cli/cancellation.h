// Cancels SoftLayer guests (virtual servers) for `cancel`, `orphans` and `replace`.
//
// A function that returns std::optional<int> returns nullopt on success. On failure it prints the
// error and returns the exit status.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/result.h"
#include "coordinator/cli/cluster_context.h"
#include "coordinator/cli/invocation.h"
#include "coordinator/cli/render/guests.h"
#include "coordinator/model/view.h"
#include "coordinator/policy/removal.h"
#include "coordinator/providers/softlayer/cancel.h"
#include "coordinator/providers/softlayer/softlayer.h"

namespace skep::coordinator {

GuestRow to_guest_row(const softlayer::CancelTarget& target);

/// Refuses with Reason::WrongAccount if SoftLayer does not know a guest whose node is still in the
/// cluster. The guest then belongs to another account, which would keep paying for it.
std::optional<RemovalRefusal> check_account(const View& view,
                                            const std::vector<softlayer::CancelTarget>& targets);

/// Requires a confirmation phrase that lists the IDs of `targets`.
std::optional<int> confirm_cancellation(const Invocation& invocation,
                                        const Confirmation& confirmation,
                                        const std::string& cluster,
                                        const std::vector<softlayer::CancelTarget>& targets);

/// Cancels `targets` in order and stops at the first error. Earlier cancellations are final.
Result<void> cancel_guests(SoftLayerProvider& provider,
                           const std::vector<softlayer::CancelTarget>& targets);

/// Removes machines that no longer exist from the ledger (the coordinator's database), but keeps
/// the records of their orders. Idempotent.
Result<void> forget_cancelled_machines(const ClusterContext& context, SoftLayerProvider& provider);

/// Forgets the machines that an interrupted `cancel` destroyed. Call it before ordering new ones.
std::optional<int> resume_cancellation(const Invocation& invocation, const ClusterContext& context);

/// Prints `message`, or a JSON document that also lists the guests. Returns exit status 0.
int print_guests_result(const Invocation& invocation, const std::string& cluster,
                        const std::vector<softlayer::CancelTarget>& cancelled,
                        const std::string& message);

}  // namespace skep::coordinator
