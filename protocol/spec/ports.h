// The fixed ports on which a node listens. Galera's own ports are inside the overlay network, and
// the ports for SQL are settings.

#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "protocol/encoding/enum_names.h"
#include "protocol/spec/docker.h"

namespace skep::protocol {

enum class IpProtocol : std::uint8_t { Tcp, Udp, Vrrp };

constexpr EnumNames<3> enum_names(IpProtocol) {
  return {"tcp", "udp", "vrrp"};
}

struct Port {
  IpProtocol protocol;
  std::uint16_t number;
  std::string_view purpose;  // For display.
};

inline constexpr std::uint16_t kVxlanPort = 4789;

/// Returns the ports that only the other nodes need.
std::vector<Port> cluster_ports(SwarmKind swarm);

/// Returns those of cluster_ports() without which a node cannot join, in ascending order.
std::vector<std::uint16_t> required_ports(SwarmKind swarm, IpProtocol protocol);

/// Returns the ports for applications and operators. The other nodes may use them too.
std::vector<Port> client_ports(SwarmKind swarm);

}  // namespace skep::protocol
