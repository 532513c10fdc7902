// Links between the container networks of two clusters on this computer, such as a primary and its
// replica. README.md describes them.

#pragma once

#include <string>
#include <vector>

#include "common/result.h"
#include "coordinator/providers/local/record.h"

namespace skep::coordinator::local {

/// Returns the subnets of the linked clusters, in CIDR notation.
Result<std::vector<std::string>> load_linked_subnets(const StatePaths& paths);

/// Adds `subnet` to them. Fails with Code::Invalid if the machines are VMs, or if it overlaps
/// theirs.
Result<void> record_link(const StatePaths& paths, const EnvironmentRecord& environment,
                         const std::string& subnet);

/// Returns the address through which the machines reach the linked clusters.
Result<std::string> router_address(const EnvironmentRecord& environment);

/// Sets up the router, and connects it to those linked clusters whose networks exist. The others
/// connect to it once they do. Does nothing without links. Idempotent.
Result<void> ensure_links(const StatePaths& paths, const EnvironmentRecord& environment);

}  // namespace skep::coordinator::local
