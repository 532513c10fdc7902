// The addresses and SSH settings of existing machines in skep.yaml.

#pragma once

#include "coordinator/config/readers.h"

namespace skep::coordinator::config {

/// Reads them from one entry of `nodes`.
void read_host(Section& section, NodeConfig& node);

/// Checks that the addresses are unique and in network.private, which is required.
void check_hosts(Diagnostics& errors, const Config& config, const Subnets& subnets);

}  // namespace skep::coordinator::config
