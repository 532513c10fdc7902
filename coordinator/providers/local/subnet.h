// Chooses a subnet for local machines that does not conflict with this computer's networks. Pure.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/ids.h"
#include "common/ipv4.h"
#include "common/result.h"

namespace skep::coordinator::local {

/// Returns the destinations in the output of `ip -4 route show table all`, except default routes
/// and the prefixes shorter than /8 that VPNs use in their place.
std::vector<Subnet> parse_routes(std::string_view routes);

/// Returns a private /24 that overlaps none of `taken`, in 10.0.0.0/8 if possible. If there is
/// none, it may lie inside a route that is wider than /16. The order of candidates depends only on
/// `cluster`. Fails with Code::Unavailable.
Result<Subnet> choose_subnet(const ClusterId& cluster, const std::vector<Subnet>& taken);

/// Parses the local.subnet setting. Fails with Code::Invalid unless it is a /16 to /24, and with
/// Reason::SubnetOverlap if it overlaps one of `taken` that is no wider than /16.
Result<Subnet> check_subnet(std::string_view desired, const std::vector<Subnet>& taken);

/// Returns the address at offset `host` in `subnet`, such as "10.77.3.11".
std::string address_in(const Subnet& subnet, std::uint32_t host);

}  // namespace skep::coordinator::local
