// The part of `skep verify` that --data adds. See agent/tasks/checksums/README.md.

#pragma once

#include <vector>

#include "coordinator/cli/commands/commands.h"
#include "coordinator/render/verify.h"

namespace skep::coordinator {

/// Has the coordinator compare the members' rows, and shows the progress on stderr. Fails only if
/// it is interrupted. Any other problem is a failed check.
Result<std::vector<VerifyCheck>> check_data(const Invocation& invocation,
                                            const ClusterContext& context);

}  // namespace skep::coordinator
