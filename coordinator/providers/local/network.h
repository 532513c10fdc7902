// Network of container machines: a namespace with a bridge, and one pair of interfaces to the host.
//
// The bridge lives in a namespace of its own, where neither the host's firewall
// nor a Docker engine on it filters what machines say to one another.  No real
// interface is touched, and no packet is forwarded: the host's end is where the
// machines' world ends.

#pragma once

#include <string>
#include <vector>

#include "common/result.h"
#include "coordinator/providers/local/names.h"
#include "coordinator/providers/local/subnet.h"

namespace skep::coordinator::local {

/// Networks that this computer has an address in or a route to.
Result<std::vector<Subnet>> host_networks();

/// Idempotent; the host gets `subnet`'s first address.
Result<void> ensure_network(const ResourceNames& names, const Subnet& subnet);

/// Nothing of it is left.  Idempotent.
Result<void> remove_network(const ResourceNames& names);

/// This process goes into the namespace.
Result<void> enter_network(const ResourceNames& names);

/// A TCP port that nobody listens on at `address`, `first` or one of the next 512, none of `but`.
Result<std::uint16_t> find_free_port(const std::string& address, std::uint16_t first,
                                const std::vector<std::uint16_t>& excluded);
bool is_port_free(const std::string& address, std::uint16_t port);

/// Whether somebody takes connections there.
bool is_port_listening(const std::string& address, std::uint16_t port);

}  // namespace skep::coordinator::local
