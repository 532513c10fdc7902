// Parts: one reader for each section of skep.yaml, and what holds between sections.

#pragma once

#include <optional>
#include <string>

#include "coordinator/config/config.h"
#include "coordinator/config/section.h"

namespace skep::coordinator::config {

/// Where a subnet was written, so that an overlap can be told at its place.
struct ConfiguredSubnet {
  Location location;
  std::string key;
  Subnet subnet;
};

struct Subnets {
  std::optional<ConfiguredSubnet> local;
  std::optional<ConfiguredSubnet> private_network;  // network.private
  std::optional<ConfiguredSubnet> overlay;      // network.subnet
};

void read_local(Section section, Config& config, Subnets& subnets);
/// The section; then what a node's own map says of its guest, on top of the section's.
void read_softlayer(Section section, Config& config);
void read_guest(Section& section, GuestShape& shape);
/// What must be there and what excludes one another, once all is read.
void check_softlayer(Diagnostics& errors, const Config& config);
void read_network(Section section, Config& config, Subnets& subnets);
void read_disks(Section section, Config& config);
void read_resolv(Section section, Config& config);
void read_engine(Section section, Config& config);
void read_consul(Section section, Config& config);
void read_galera(Section section, Config& config);
void read_watch(Section section, Config& config);

/// `nodes` is the list itself; null where there is none.
void read_nodes(Diagnostics& errors, const Tree* nodes, Config& config);

/// The count of nodes and their addresses against the networks.
void check_nodes(Diagnostics& errors, Diagnostics& warnings, const Tree* nodes, const Config& config,
                 const Subnets& subnets);
void check_subnets(Diagnostics& errors, const Config& config, const Subnets& subnets);

}  // namespace skep::coordinator::config
