// Serves packages (HTTP) and time (SNTP) to the local machines of one cluster.

#pragma once

#include <cstdint>
#include <string>

namespace skep::coordinator::local {

/// Implements `skep local-package-server`. Serves the flat apt repository in `directory` on
/// `address`, and SNTP if UDP port 123 is free. Runs until it is killed. On failure, prints to
/// stderr and returns a non-zero exit status.
int run_package_server(const std::string& directory, const std::string& address,
                       std::uint16_t port);

}  // namespace skep::coordinator::local
