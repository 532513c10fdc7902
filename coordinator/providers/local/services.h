// Starts and stops the package server and the backup server that local machines use.

#pragma once

#include <string>

#include "common/result.h"
#include "coordinator/providers/local/driver.h"

namespace skep::coordinator::local {

/// Fails with Code::NotFound if an image or a program that the machines need is missing. The
/// explanation names the command that provides it.
Result<void> check_prerequisites(const std::string& cache, const LocalConfig& config);

/// Returns the host's address in the containers' network, or 127.0.0.1 for VMs.
std::string services_listen_address(const EnvironmentRecord& environment);

/// Starts the servers unless they are running, and waits until they accept connections.
Result<void> start_services(const DriverContext& context);

/// Kills the servers. Idempotent.
Result<void> stop_services(const EnvironmentRecord& environment);

}  // namespace skep::coordinator::local
