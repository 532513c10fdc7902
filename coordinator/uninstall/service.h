// Ends the coordinator service of a cluster that is being uninstalled.

#pragma once

#include "common/result.h"
#include "coordinator/cluster/cluster_context.h"

namespace skep::coordinator::uninstall {

/// Stops `skep serve` and waits for it. If it is installed, also disables its unit and deletes its
/// drop-ins. The state directory and the provider's credential stay, for `up` and `cancel`.
Result<void> remove_service(const ClusterContext& context);

}  // namespace skep::coordinator::uninstall
