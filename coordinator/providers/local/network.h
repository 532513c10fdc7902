// The network of container machines: a bridge, connected to the host by a veth pair.
//
// The bridge has its own network namespace, so the host's firewall and Docker daemon cannot filter
// traffic between machines. No physical interface is touched, and nothing is forwarded beyond the
// host.

#pragma once

#include <string>
#include <vector>

#include "common/result.h"
#include "coordinator/providers/local/names.h"
#include "coordinator/providers/local/subnet.h"

namespace skep::coordinator::local {

/// Returns the networks in which this computer has an address or to which it has a route.
Result<std::vector<Subnet>> host_networks();

/// Creates the namespace, bridge and veth pair. The host gets `subnet`'s first address. Where
/// the host's firewall or a VPN would cut the machines off, adds rules for them. Idempotent.
Result<void> ensure_network(const ResourceNames& names, const Subnet& subnet);

/// Removes what ensure_network() created. Idempotent.
Result<void> remove_network(const ResourceNames& names, const Subnet& subnet);

/// Moves the calling process into the network namespace.
Result<void> enter_network(const ResourceNames& names);

/// Returns a free TCP port on `address` that is not in `excluded`. Tries 512 ports starting at
/// `first`, then fails with Code::Unavailable.
Result<std::uint16_t> find_free_port(const std::string& address, std::uint16_t first,
                                     const std::vector<std::uint16_t>& excluded);
bool is_port_free(const std::string& address, std::uint16_t port);

/// Returns whether a TCP connection to the port succeeds.
bool is_port_listening(const std::string& address, std::uint16_t port);

}  // namespace skep::coordinator::local
