// The addresses and SSH settings of existing machines in skep.yaml.

#pragma once

#include "coordinator/config/hosts_from.h"
#include "coordinator/config/readers.h"

namespace skep::coordinator::config {

/// Reads them from one entry of `nodes`.
void read_host(Section& section, NodeConfig& node);

/// Returns the declarations of the section `hosts_from`, bound to `source`.
Settings hosts_from_settings(HostsFrom& source);

/// Reads that section from `top`, the file's root, into Config::provider_settings.
void read_hosts_from(Section& top, Config& config);

/// Checks that the addresses are unique and in network.private, which is required.
void check_hosts(Diagnostics& errors, const Config& config, const Subnets& subnets);

}  // namespace skep::coordinator::config
