// Guests: what `cancel` and `orphans` share: lines for the screen, and the end of each in turn.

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

/// Whose guest is gone by the account's word, and takes part by its agent's: the account is another
/// one, where it lives on and is billed.
std::optional<RemovalRefusal> check_account(const View& view,
                                       const std::vector<softlayer::CancelTarget>& targets);

/// A person says which guests end; the exit status where nobody did, told.
std::optional<int> confirm_cancellation(const Invocation& invocation, const Confirmation& confirmation,
                               const std::string& cluster,
                               const std::vector<softlayer::CancelTarget>& targets);

/// What was ended until one could not be is ended.
Result<void> cancel_guests(SoftLayerProvider& provider, const std::vector<softlayer::CancelTarget>& targets);

/// Removes machines that no longer exist from the ledger, but keeps their orders. Idempotent.
Result<void> forget_cancelled_machines(const ClusterContext& context, SoftLayerProvider& provider);

/// For an `up`: machines that a `cancel` had ended before it was cut are forgotten before others
/// are ordered.  The exit status where it ends here, told.
std::optional<int> resume_cancellation(const Invocation& invocation, const ClusterContext& context);

/// As words, or as a document; the exit status.
int print_guests_result(const Invocation& invocation, const std::string& cluster,
                const std::vector<softlayer::CancelTarget>& cancelled, const std::string& message);

}  // namespace skep::coordinator
