// skep serve --install: installs the coordinator as a systemd service with its own user.

#pragma once

#include "coordinator/cli/cluster_context.h"
#include "coordinator/cli/invocation.h"

namespace skep::coordinator {

/// Moves the state directory back if an interrupted installation left it half moved. Idempotent.
Result<void> undo_interrupted_move(const ClusterContext& context);

/// Atomically replaces `file` with a symbolic link to `to`, keeping the original as FILE.moved.
Result<void> replace_with_link(const std::string& file, const std::string& to);

/// Installs, enables and starts the service. Prints the result and returns the exit status.
int install_service(const Invocation& invocation, const ClusterContext& context);

}  // namespace skep::coordinator
