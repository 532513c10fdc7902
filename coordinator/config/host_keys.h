// The SSH host keys that skep.yaml pins. They belong to addresses and not to nodes, so that they
// also cover a host that is about to replace a node, or that has left the cluster.

#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace skep::coordinator {

/// Maps "ADDRESS" or "ADDRESS:PORT" to a public key, such as "ssh-ed25519 AAAA...".
using HostKeys = std::map<std::string, std::string>;

/// Returns the key for an SSH endpoint, or "" if none is pinned.
inline std::string find_host_key(const HostKeys& keys, const std::string& address,
                                 std::uint16_t port) {
  auto found = keys.find(address + ":" + std::to_string(port));
  if (found == keys.end()) found = keys.find(address);
  return found == keys.end() ? "" : found->second;
}

}  // namespace skep::coordinator
