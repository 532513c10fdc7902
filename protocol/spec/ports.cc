#include "protocol/spec/ports.h"

#include "protocol/spec/manager.h"

namespace skep::protocol {
namespace {

constexpr std::uint16_t kConsulWanPort = 8302;  // One datacenter works without it.

}  // namespace

std::vector<Port> cluster_ports(SwarmKind swarm) {
  std::vector<Port> ports{
      {IpProtocol::Tcp, 7946, "swarm gossip"},
      {IpProtocol::Tcp, 8300, "Consul RPC"},
      {IpProtocol::Tcp, 8301, "Consul gossip"},
      {IpProtocol::Tcp, kConsulWanPort, "Consul WAN gossip"},
      {IpProtocol::Udp, kVxlanPort, "overlay network (VXLAN)"},
      {IpProtocol::Udp, 7946, "swarm gossip"},
      {IpProtocol::Udp, 8301, "Consul gossip"},
      {IpProtocol::Udp, kConsulWanPort, "Consul WAN gossip"},
  };
  if (swarm == SwarmKind::Native)
    ports.insert(ports.begin(), Port{IpProtocol::Tcp, 2377, "swarm management"});
  return ports;
}

std::vector<std::uint16_t> required_ports(SwarmKind swarm, IpProtocol protocol) {
  std::vector<std::uint16_t> numbers;
  for (const Port& port : cluster_ports(swarm)) {
    if (port.protocol == protocol && port.number != kConsulWanPort) numbers.push_back(port.number);
  }
  return numbers;
}

std::vector<Port> client_ports(SwarmKind swarm) {
  std::vector<Port> ports{
      {IpProtocol::Tcp, 53, "Consul DNS"},
      {IpProtocol::Tcp, kEnginePort, "Docker API"},
      {IpProtocol::Udp, 53, "Consul DNS"},
  };
  if (swarm == SwarmKind::Classic)
    ports.push_back({IpProtocol::Tcp, kManagerPort, "swarm manager"});
  return ports;
}

}  // namespace skep::protocol
