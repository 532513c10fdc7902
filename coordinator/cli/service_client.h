// Submits a request to a running `skep serve` and follows its progress.

#pragma once

#include <cstdint>
#include <optional>

#include "common/result.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/invocation.h"

namespace skep::coordinator {

/// The service's answer to a submitted request.
struct Submission {
  std::uint64_t request_number = 0;  // 0 if the service is busy or not running.
  std::optional<LockHolder> holder;  // If the service is busy, describes what is occupying it.
};

/// Submits `request`. Fails with Reason::ServiceConfigDiffers if the service would use a different
/// skep.yaml, and with Reason::RootRequired if it takes this request only from root.
Result<Submission> submit_to_service(const ClusterContext& context, const Request& request);

/// Shows progress until the request ends. Ctrl-C asks the service to cancel it. Fails with
/// Code::Unavailable if the service does not respond for three minutes.
Result<ChangeResult> follow_request(const Invocation& invocation, const ClusterContext& context,
                                    std::uint64_t request_number, RunKind kind);

/// Ends the run that is following `operation`, in the service or in another command, and waits for
/// that. Succeeds at once if there is none. Fails with Code::TimedOut after three minutes.
Result<void> take_over_operation(const ClusterContext& context, OperationId operation);

}  // namespace skep::coordinator
