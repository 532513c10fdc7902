// ServeInstall: `skep serve --install`; gives the exit status.

#pragma once

#include "coordinator/cli/cluster_context.h"
#include "coordinator/cli/invocation.h"

namespace skep::coordinator {

/// The state folder is where it was before an install that was cut.
Result<void> undo_interrupted_move(const ClusterContext& context);

/// `file` becomes a link to `to` in one stroke; what it was stays beside it, as FILE.moved.
Result<void> replace_with_link(const std::string& file, const std::string& to);

int install_service(const Invocation& invocation, const ClusterContext& context);

}  // namespace skep::coordinator
