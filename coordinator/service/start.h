// Starts `skep serve`, and keeps trying while its ledger cannot be opened. The same process is a
// standby whenever its directory has a copy of the state instead of a ledger.

#pragma once

#include <string>

#include "coordinator/cluster/cluster_context.h"

namespace skep::coordinator {

/// Runs the service until SIGTERM or SIGINT. `config` is the path of skep.yaml, as for
/// load_context(). Fails only if trying again cannot help.
Result<void> run_service(const std::string& config, const ClusterContext& context);

}  // namespace skep::coordinator
