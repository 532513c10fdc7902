// Whether new connections work. A firewall usually lets the established ones continue.

#include <fmt/format.h>

#include <algorithm>

#include "agent/clients/database.h"
#include "agent/clients/option_file.h"
#include "agent/clients/probe_container.h"
#include "agent/clients/tls_files.h"
#include "agent/effects/results.h"
#include "agent/preconditions/checks.h"
#include "agent/reconcilers/shared/local_addresses.h"
#include "agent/routing/tables.h"
#include "common/reasons/galera.h"
#include "common/strings.h"
#include "protocol/spec/ports.h"

namespace skep::agent::preconditions {
namespace {

/// Allows for one lost packet, which TCP sends again after a second.
constexpr Duration kPeerDialTimeout{1'500};
constexpr std::uint16_t kSstPort = 4444;
constexpr std::uint16_t kIstPort = 4568;

/// Returns the ports for Raft and gossip, of the swarm and of Consul.
std::vector<std::uint16_t> server_ports(const Node& node) {
  return required_ports(node.spec.swarm.kind, protocol::IpProtocol::Tcp);
}

/// Returns a tool that prints the members whose replication port is silent. Galera logs each failed
/// TLS handshake, so it connects from MariaDB's container, with the node's certificate.
RunTool print_silent_members(const protocol::NodeSpec& spec) {
  constexpr auto kDomain = protocol::TrustDomain::Galera;
  const std::string target = spec.tls.find(kDomain) == nullptr
                                 ? "tcp:$to"
                                 : "openssl:$to,verify=0,cert=" + tls::certificate_path(kDomain) +
                                       ",key=" + tls::key_path(kDomain);
  const std::string script =
      "for to; do timeout 3 socat -u /dev/null " + target +
      ",connect-timeout=2 2>&1 | grep -q 'timed out' && echo $to & done; wait";
  RunTool tool = probe_tool(
      {"docker", "exec", "--user=mysql", database::container_name(spec), "sh", "-c", script, "sh"});
  for (const protocol::Peer& peer : spec.peers) tool.argv.push_back(peer.overlay_address + ":4567");
  return tool;
}

/// Returns ADDRESS:PORT for each connection that was neither accepted nor refused.
Result<std::vector<std::string>> silent_ports(const Probes& probes, Results results) {
  std::vector<std::string> silent;
  for (std::size_t i = 0; i < std::min(probes.size(), results.size()); ++i) {
    if (const auto* dial = std::get_if<Dial>(&probes[i])) {
      ASSIGN_OR_RETURN(const auto result, as<DialResult>(results[i]));
      if (result.outcome == DialOutcome::NoResponse)
        silent.push_back(dial->address + ":" + std::to_string(dial->port));
    } else {
      ASSIGN_OR_RETURN(const auto output, tool_output(results[i]));
      for (std::string& line : split_lines(output)) silent.push_back(std::move(line));
    }
  }
  return silent;
}

void add_proxy_logins(const protocol::NodeSpec& spec, const std::string& address, Probes& probes) {
  RunRemoteSql login = routing::monitor_session(spec, spec.self());
  login.address = address;
  login.timeout = kPeerDialTimeout;
  for (const std::uint16_t port : {spec.endpoint.writer_port, spec.endpoint.reader_port}) {
    login.port = port;
    probes.emplace_back(login);
  }
}

bool has_failed_to_connect(const EffectResult& login) {
  return !login && login.error().reason == Reason::ClientPortUnreachable;
}

constexpr const char* kTrackedConnectionsPath = "/proc/sys/net/netfilter/nf_conntrack_max";
constexpr const char* kLocalPortsPath = "/proc/sys/net/ipv4/ip_local_port_range";

Problem raise_kernel_limit(const Node& node, const std::string& path, const std::string& value) {
  const std::string name =
      join(split(path.substr(std::string_view("/proc/sys/").size()), '/'), ".");
  return {.message = name + " is too small for max_connections",
          .explanation = {.cause = "Under load, the kernel would drop or refuse new connections.",
                          .fix = {node.ssh("sysctl -w '" + name + "=" + value + "'")}},
          .repairs = {{RunTool{.argv = {"tee", path}, .input = value + "\n"}}}};
}

}  // namespace

Probes probe_forwarding(const Node& /*node*/) {
  return {ReadFile{.path = "/proc/sys/net/ipv4/ip_forward"}};
}

/// Docker enables forwarding only when it starts (moby issue 47966).
Finding check_forwarding(const Node& node, Results results) {
  ASSIGN_OR_RETURN(const auto value, file_text(results[0]));
  if (value != "0\n") return std::nullopt;
  return Problem{
      .message = "IP forwarding is off (net.ipv4.ip_forward = 0)",
      .explanation = {.cause = "It was turned off, usually by reloading hardened sysctl settings. "
                               "Clients on other hosts cannot reach MariaDB without it.",
                      .fix = {node.ssh("sysctl -w net.ipv4.ip_forward=1"),
                              "Remove the setting from /etc/sysctl.conf and /etc/sysctl.d."}},
      .repairs = {{RunTool{.argv = {"tee", "/proc/sys/net/ipv4/ip_forward"}, .input = "1\n"}}}};
}

Probes probe_net_limits(const Node& /*node*/) {
  return {ReadFile{.path = kTrackedConnectionsPath}, ReadFile{.path = kLocalPortsPath}};
}

/// Connection tracking also keeps each closed connection for two minutes, and the proxy needs a
/// local port for each connection to a member.
Finding check_net_limits(const Node& node, Results results) {
  constexpr std::uint64_t kTrackedPerConnection = 16;
  constexpr std::uint64_t kLowestPort = 10'000;
  const std::uint64_t connections = database::max_connections(node.spec);
  ASSIGN_OR_RETURN(const auto tracked_text, file_text(results[0]));
  const auto tracked = parse_integer<std::uint64_t>(trim(tracked_text.value_or("")));
  if (const std::uint64_t needed = kTrackedPerConnection * connections; tracked && tracked < needed)
    return raise_kernel_limit(node, kTrackedConnectionsPath, std::to_string(needed));

  ASSIGN_OR_RETURN(const auto ports_text, file_text(results[1]));
  const auto range = split_fields(ports_text.value_or(""));
  if (range.size() != 2) return std::nullopt;
  const std::uint64_t first = parse_integer<std::uint64_t>(range[0]).value_or(0);
  const std::uint64_t last = parse_integer<std::uint64_t>(range[1]).value_or(0);
  if (last >= first + 2 * connections || (first <= kLowestPort && last == UINT16_MAX))
    return std::nullopt;
  return raise_kernel_limit(node, kLocalPortsPath,
                            std::to_string(std::min(first, kLowestPort)) + " 65535");
}

Probes probe_peer_ports(const Node& node) {
  Probes probes;
  for (const protocol::Peer& peer : node.spec.peers) {
    if (peer.node == node.spec.node || !peer.swarm_manager) continue;
    for (const std::uint16_t port : server_ports(node))
      probes.emplace_back(Dial{peer.private_address, port, kPeerDialTimeout});
  }
  return probes;
}

Finding check_peer_ports(const Node& node, Results results) {
  ASSIGN_OR_RETURN(const auto silent, silent_ports(probe_peer_ports(node), results));
  if (silent.empty()) return std::nullopt;
  return Problem{
      .message = "new connections to " + join(silent, ", ") + " get no response",
      .explanation = {.cause = "A firewall drops them. After a restart, this node may be unable "
                               "to rejoin the swarm or Consul.",
                      .fix = {fmt::format("Allow TCP {} between all nodes.",
                                          fmt::join(server_ports(node), ", "))}}};
}

/// Logs in through every proxy, because MariaDB would log a bare TCP connection as aborted.
Probes probe_proxy_ports(const Node& node) {
  if (!node.spec.is_published()) return {};
  Probes probes;
  for (const protocol::Peer& peer : node.spec.peers)
    add_proxy_logins(node.spec, peer.private_address, probes);
  return probes;
}

/// Unlike the member's published port, the proxy's ports are subject to the host's INPUT rules. A
/// peer's refusal is no finding: a proxy refuses while it is drained, and reports itself if it is
/// down. Only this node knows whether its own proxy should accept.
Finding check_proxy_ports(const Node& node, Results results) {
  const Probes probes = probe_proxy_ports(node);
  std::vector<std::string> own;
  std::vector<std::string> silent;
  for (std::size_t i = 0; i < results.size(); ++i) {
    if (results[i]) continue;
    const auto& login = std::get<RunRemoteSql>(probes[i]);
    const auto peer =
        std::ranges::find(node.spec.peers, login.address, &protocol::Peer::private_address);
    const std::string port = fmt::format("{}:{} ({})", login.address, login.port, peer->node.value);
    if (peer->node != node.spec.node) {
      if (results[i].error().code == Code::TimedOut) silent.push_back(port);
    } else if (node.proxy_forwards && has_failed_to_connect(results[i])) {
      own.push_back(port);
    } else {
      return std::nullopt;  // The members behind the proxies may be the cause.
    }
  }
  if (own.empty() && silent.empty()) return std::nullopt;
  const std::string ports = join(own.empty() ? silent : own, ", ");
  return Problem{
      .message =
          "connections to the proxy at " + ports + (own.empty() ? " get no response" : " fail"),
      .explanation = {.cause = "A firewall blocks them, and probably those of applications too.",
                      .fix = {"Allow TCP to " + ports + " from the clients and from all nodes.",
                              node.ssh("iptables -S") + "  # or: nft list ruleset"}}};
}

Probes probe_virtual_ip(const Node& node) {
  const std::string& address = node.spec.endpoint.virtual_ip;
  Probes probes;
  if (node.proxy_forwards && !address.empty()) add_proxy_logins(node.spec, address, probes);
  return probes;
}

/// This node could hold the address, so some node must.
Finding check_virtual_ip(const Node& node, Results results) {
  const auto failed = std::ranges::find_if(results, has_failed_to_connect);
  if (failed == results.end()) return std::nullopt;
  return Problem{
      .message = "connections to the virtual IP " + node.spec.endpoint.virtual_ip + " fail",
      .explanation = {.cause = "No node holds the address, another host uses it, or a firewall "
                               "blocks it. The nodes' own addresses may still work.",
                      .evidence = {failed->error().message},
                      .fix = {node.ssh("docker restart skep-keepalived"),
                              node.ssh("ip neighbor show " + node.spec.endpoint.virtual_ip) +
                                  "  # see which machine answers for it"}}};
}

/// Connects from containers, because the host is not on the overlay network. A connection
/// to the IST or SST port would break a transfer, so only those of this Synced member are tried.
Probes probe_galera_ports(const Node& node) {
  if (node.member.state != "Synced") return {};
  const std::string& self = node.spec.self().overlay_address;
  const std::string probe = network::probe_container_name(node.spec.node);
  return {Dial{self, kSstPort, kPeerDialTimeout, probe},
          Dial{self, kIstPort, kPeerDialTimeout, probe}, print_silent_members(node.spec)};
}

Finding check_galera_ports(const Node& node, Results results) {
  ASSIGN_OR_RETURN(const auto silent, silent_ports(probe_galera_ports(node), results));
  if (silent.empty()) return std::nullopt;
  return Problem{
      .message = "new connections to " + join(silent, ", ") + " get no response",
      .explanation = {.cause = "A firewall drops them. After a restart, this member may be unable "
                               "to rejoin or to receive a state transfer.",
                      .fix = {"Allow UDP 4789 and 7946 between all nodes, and TCP 4444, 4567 and "
                              "4568 within the overlay network."}}};
}

Probes probe_address(const Node& /*node*/) {
  return {probe_local_addresses()};
}

Finding check_address(const Node& node, Results results) {
  auto present = check_own_address(node.spec.node.value, node.spec.self().private_address,
                                   read_local_addresses(results[0]));
  if (present) return std::nullopt;
  return Problem{.message = present.error().message, .explanation = present.error().explanation};
}

}  // namespace skep::agent::preconditions
