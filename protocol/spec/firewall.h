// The part of a node spec that says who may reach the node's ports (ports.h).

#pragma once

#include <string>
#include <vector>

namespace skep::protocol {

struct FirewallSpec {
  bool enabled = false;  // If false, the agent removes its rules.
  /// The IPv4 subnets, such as "10.0.8.0/24", that may use the client ports. Peers always may.
  std::vector<std::string> clients{};
  /// The addresses of replaced machines that may still run. They may use no port, even as clients.
  std::vector<std::string> blocked{};
  bool operator==(const FirewallSpec&) const = default;
};

}  // namespace skep::protocol
