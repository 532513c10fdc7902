// Sends the packets that the ProbeCapture of other nodes watches for. `source` is always this
// node's private address.

#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "protocol/report/inspection.h"

namespace skep::agent::inspect {

/// Returns the MTU of the interface that has `source`, or 0 if there is none.
std::uint32_t interface_mtu(const std::string& source);

/// Connects to the TCP ports of all `peers` at once. Blocks for at most 1.5 s.
std::vector<protocol::TcpAnswer> send_tcp_probes(const protocol::NodeSpec& spec,
                                                 std::span<const protocol::Peer> peers);

/// Sends a small datagram to each UDP port of `peers`, and packets of those `sizes` that the
/// interface allows to kVxlanPort.
void send_udp_probes(const protocol::NodeSpec& spec, std::span<const protocol::Peer> peers,
                     std::vector<std::uint32_t> sizes);

}  // namespace skep::agent::inspect
