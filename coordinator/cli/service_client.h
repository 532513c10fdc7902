// Follow: a change that the service makes for us: asked for, watched, interrupted.

#pragma once

#include <cstdint>
#include <optional>

#include "common/result.h"
#include "coordinator/cli/change.h"

namespace skep::coordinator {

struct Submission {
  std::uint64_t operation_id = 0;      // 0: no service runs here, the change is ours to make
  std::optional<LockHolder> holder;  // it makes another's just now
};
/// With what was agreed to in `place`.
Result<Submission> submit_to_service(const ClusterContext& context, const Request& request);

/// Until it has ended.  Ctrl-C asks the service to end it; what becomes of it then is said.
/// Code::Unavailable: the service went away for long.
Result<ChangeResult> follow_operation(const Invocation& invocation, const ClusterContext& context,
                       std::uint64_t operation_id);

}  // namespace skep::coordinator
