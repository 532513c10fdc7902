// Depot: what the machines fetch packages and images from, heard by them alone.

#pragma once

#include <string>

#include "common/result.h"
#include "coordinator/providers/local/driver.h"

namespace skep::coordinator::local {

/// Code::NotFound: the cache lacks a part, with what makes it.
Result<void> check_cache(const std::string& cache);

/// Where it listens: the host's end of the machines' network, or the loopback that vms reach.
std::string services_listen_address(const EnvironmentRecord& environment);

/// Starts package server and registry where they do not run, and waits until they take connections.
Result<void> start_services(const DriverContext& context);

/// Both end.  Idempotent.
Result<void> stop_services(const StatePaths& paths, const EnvironmentRecord& environment);

}  // namespace skep::coordinator::local
