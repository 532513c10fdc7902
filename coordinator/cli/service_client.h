// Submits an operation to a running `skep serve` and follows its progress.

#pragma once

#include <cstdint>
#include <optional>

#include "common/result.h"
#include "coordinator/cli/change.h"

namespace skep::coordinator {

/// The service's answer to a submitted operation.
struct Submission {
  std::uint64_t request_number = 0;    // 0 if the service is busy or not running.
  std::optional<LockHolder> holder;  // If the service is busy, describes what is occupying it.
};

/// Submits `request` with the approved orders in `context`. Fails with Reason::ServiceConfigDiffers
/// if the service would apply a different skep.yaml.
Result<Submission> submit_to_service(const ClusterContext& context, const Request& request);

/// Shows progress until the operation ends. Ctrl-C asks the service to cancel it. Fails with
/// Code::Unavailable if the service does not respond for three minutes.
Result<ChangeResult> follow_request(const Invocation& invocation, const ClusterContext& context,
                                      std::uint64_t request_number, RunKind kind);

}  // namespace skep::coordinator
