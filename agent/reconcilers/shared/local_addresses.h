// Reads the host's own IPv4 addresses, and checks that the node's private address is among them.

#pragma once

#include <string>
#include <vector>

#include "agent/effects/effect.h"

namespace skep::agent {

ReadFile probe_local_addresses();
/// Parses the result of probe_local_addresses(). Includes loopback, and is empty if that has
/// failed.
std::vector<std::string> read_local_addresses(const EffectResult& result);

/// Fails with Reason::PrivateAddressMissing, which is retried, unless `local` has `address` or is
/// empty.
Result<void> check_own_address(const std::string& node, const std::string& address,
                               const std::vector<std::string>& local);

}  // namespace skep::agent
