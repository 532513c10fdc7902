#include "agent/reconcilers/host/firewall/rules.h"

#include <algorithm>
#include <span>

#include "common/ipv4.h"

namespace skep::agent::firewall {
namespace {

using protocol::NodeSpec;

/// Returns a rule for TCP and one for UDP.
std::vector<Rule> traffic_to(const std::string& address, std::span<const protocol::Port> ports) {
  Rule tcp{.protocol = IpProtocol::Tcp, .destination = address};
  Rule udp{.protocol = IpProtocol::Udp, .destination = address};
  for (const protocol::Port& port : ports)
    (port.protocol == IpProtocol::Tcp ? tcp : udp).ports.insert(port.number);
  return {tcp, udp};
}

std::vector<Rule> client_traffic_to(const std::string& address, const NodeSpec& spec) {
  std::vector<Rule> rules = traffic_to(address, protocol::client_ports(spec.swarm.kind));
  std::set<std::uint16_t>& tcp = rules.front().ports;
  if (spec.is_published()) tcp.insert({spec.endpoint.writer_port, spec.endpoint.reader_port});
  if (spec.galera.publish && !spec.is_arbitrator()) tcp.insert(spec.galera.client_port);
  return rules;
}

std::vector<Rule> bridge_port_traffic(const NodeSpec& spec) {
  if (spec.endpoint.bridge_address.empty()) return {};
  return {Rule{IpProtocol::Tcp, {protocol::kBridgePort}, spec.endpoint.bridge_address}};
}

std::vector<Rule> cluster_traffic(const NodeSpec& spec) {
  const std::string& address = spec.self().private_address;
  std::vector<Rule> rules = traffic_to(address, protocol::cluster_ports(spec.swarm.kind));
  if (!spec.endpoint.virtual_ip.empty()) rules.push_back({IpProtocol::Vrrp, {}, address});
  return rules;
}

bool is_client(const NodeSpec& spec, const std::string& address) {
  return std::ranges::any_of(spec.firewall.clients, [&](const std::string& client) {
    const auto subnet = parse_cidr(client);
    return subnet && subnet->contains(parse_ipv4(address).value_or(0));
  });
}

}  // namespace

std::vector<Rule> client_traffic(const NodeSpec& spec) {
  std::vector<Rule> rules = client_traffic_to(spec.self().private_address, spec);
  if (const protocol::EndpointSpec& proxy = spec.endpoint; !proxy.virtual_ip.empty())
    rules.push_back({IpProtocol::Tcp, {proxy.writer_port, proxy.reader_port}, proxy.virtual_ip});
  for (Rule& rule : bridge_port_traffic(spec)) rules.push_back(std::move(rule));
  return rules;
}

std::vector<Rule> restricted_traffic(const NodeSpec& spec) {
  std::vector<Rule> rules = cluster_traffic(spec);
  for (Rule& rule : client_traffic(spec)) rules.push_back(std::move(rule));
  return rules;
}

std::vector<Rule> allowed_traffic(const NodeSpec& spec) {
  std::vector<Rule> allowed;
  if (spec.down) return allowed;
  const auto allow = [&](std::vector<Rule> rules, const std::string& source, const char* bridge) {
    for (Rule& rule : rules) {
      rule.source = source.substr(0, source.find("/32"));
      rule.bridge = bridge;
      allowed.push_back(std::move(rule));
    }
  };
  for (const protocol::Peer& peer : spec.peers) {
    if (peer.node == spec.node) continue;
    allow(cluster_traffic(spec), peer.private_address, "");
    if (!is_client(spec, peer.private_address))
      allow(client_traffic(spec), peer.private_address, "");
  }
  for (const std::string& client : spec.firewall.clients) allow(client_traffic(spec), client, "");
  // Consul also answers DNS queries on the address of docker0.
  for (const char* bridge : {"docker0", "docker_gwbridge"}) {
    allow(client_traffic_to(kAnywhere, spec), kAnywhere, bridge);
    allow(bridge_port_traffic(spec), kAnywhere, bridge);
  }
  return allowed;
}

}  // namespace skep::agent::firewall
