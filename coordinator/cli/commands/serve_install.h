// skep serve --install: installs the coordinator as a systemd service with its own user.

#pragma once

#include "coordinator/cli/cluster_context.h"
#include "coordinator/cli/invocation.h"

namespace skep::coordinator {

/// Installs, enables and starts the service. Prints the result and returns the exit status.
Result<int> install_service(const Invocation& invocation, const ClusterContext& context);

}  // namespace skep::coordinator
