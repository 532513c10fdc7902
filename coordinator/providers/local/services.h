// Starts and stops the package server and image registry that local machines use.

#pragma once

#include <string>

#include "common/result.h"
#include "coordinator/providers/local/driver.h"

namespace skep::coordinator::local {

/// Fails with Code::NotFound if the `cache` directory lacks an image or the package repository.
Result<void> check_cache(const std::string& cache);

/// Returns the host's address in the containers' network, or 127.0.0.1 for VMs.
std::string services_listen_address(const EnvironmentRecord& environment);

/// Starts any service that is not running, and waits until both accept connections.
Result<void> start_services(const DriverContext& context);

/// Kills both services. Idempotent.
Result<void> stop_services(const StatePaths& paths, const EnvironmentRecord& environment);

}  // namespace skep::coordinator::local
