// The steps of `skep serve --install`, which makes the coordinator a systemd service with its own
// user.

#pragma once

#include <filesystem>

#include "coordinator/cluster/cluster_context.h"

namespace skep::coordinator {

/// Fails unless this user can install the service here. Undoes an interrupted earlier attempt.
Result<void> prepare_service_install(const ClusterContext& context);

/// Installs the program and the unit, and moves the cluster's state to the service's directory.
/// `file` is the absolute path of skep.yaml. The caller must hold the coordinator lock.
Result<void> install_service_files(const ClusterContext& context,
                                   const std::filesystem::path& file);

/// Gives an installed service the provider's credential, and restarts it, which also makes it the
/// owner of a ledger that root has created. Does nothing if it is not installed.
Result<void> restart_promoted_service(const ClusterContext& context);

Result<void> enable_service(const std::string& cluster);

}  // namespace skep::coordinator
