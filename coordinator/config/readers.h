// The readers of skep.yaml's sections, and the checks that span sections.
//
// Each read_* function stores valid values in `config` and reports the others as errors. The
// check_* functions run after all sections have been read.

#pragma once

#include <optional>
#include <string>

#include "coordinator/config/config.h"
#include "coordinator/config/section.h"

namespace skep::coordinator::config {

/// A subnet and its place in the file, for reporting overlaps.
struct ConfiguredSubnet {
  Location location;
  std::string key;
  Subnet subnet;
};

struct Subnets {
  std::optional<ConfiguredSubnet> local;
  std::optional<ConfiguredSubnet> private_network;  // network.private
  std::optional<ConfiguredSubnet> overlay;          // network.subnet
};

void read_local(Section section, Config& config, Subnets& subnets);
/// Call this before read_nodes(), because nodes inherit their server settings from this section.
void read_softlayer(Section section, Config& config);
/// Reads the settings of a SoftLayer guest (virtual server) from the `softlayer` section or from
/// one node. Settings that are absent keep their value in `shape`.
void read_guest(Section& section, GuestShape& shape);
/// Reports missing and conflicting SoftLayer settings.
void check_softlayer(Diagnostics& errors, const Config& config);
void read_network(Section section, Config& config, Subnets& subnets);
void read_disks(Section section, Config& config);
void read_resolv(Section section, Config& config);
void read_engine(Section section, Config& config);
void read_consul(Section section, Config& config);
void read_galera(Section section, Config& config);
void read_watch(Section section, Config& config);

/// Reads the node list. `nodes` is the value of the top-level key `nodes`, or null if it is absent.
void read_nodes(Diagnostics& errors, const Tree* nodes, Config& config);

/// Checks the number of nodes, and that their addresses are unique and in the private network.
void check_nodes(Diagnostics& errors, Diagnostics& warnings, const Tree* nodes,
                 const Config& config, const Subnets& subnets);
/// Reports subnets that overlap, are too small or are missing.
void check_subnets(Diagnostics& errors, const Config& config, const Subnets& subnets);

}  // namespace skep::coordinator::config
