// Who may reach which port of this node, independently of any firewall's syntax.

#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "protocol/spec/node_spec.h"
#include "protocol/spec/ports.h"

namespace skep::agent::firewall {

using protocol::IpProtocol;

inline constexpr const char* kAnywhere = "0.0.0.0/0";

/// Matches incoming IPv4 packets. Each address is a subnet, or a host without "/32".
struct Rule {
  IpProtocol protocol = IpProtocol::Tcp;
  std::set<std::uint16_t> ports{};  // Empty for VRRP.
  std::string destination = kAnywhere;
  std::string source = kAnywhere;
  std::string bridge{};  // If not empty, matches only packets from the containers on this bridge.
};

/// Returns all traffic that is meant for Skep's programs. No other traffic is ever filtered.
std::vector<Rule> restricted_traffic(const protocol::NodeSpec& spec);

/// Returns the part of it that is allowed, or nothing for a teardown.
std::vector<Rule> allowed_traffic(const protocol::NodeSpec& spec);

/// Returns the traffic to the client ports, from any source.
std::vector<Rule> client_traffic(const protocol::NodeSpec& spec);

}  // namespace skep::agent::firewall
