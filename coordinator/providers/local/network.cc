#include "coordinator/providers/local/network.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <sched.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>

#include "common/descriptor.h"
#include "common/strings.h"
#include "coordinator/providers/local/tool.h"

namespace skep::coordinator::local {
namespace {

constexpr std::uint16_t kMaxPortAttempts = 512;

std::string namespace_path(const ResourceNames& names) {
  return "/run/netns/" + names.network_namespace;
}

sockaddr_in socket_address(const std::string& address, std::uint16_t port) {
  sockaddr_in name{};
  name.sin_family = AF_INET;
  name.sin_port = htons(port);
  ::inet_pton(AF_INET, address.c_str(), &name.sin_addr);
  return name;
}

/// Runs commands in order, and skips the rest after the first failure.
class CommandSequence {
 public:
  void run_unless(bool skip, const std::vector<std::string>& argv) {
    if (skip || !result_) return;
    auto output = run_tool(argv);
    if (!output) result_ = std::move(output).error();
  }
  void run(const std::vector<std::string>& argv) { run_unless(false, argv); }
  Result<void> result() && { return std::move(result_); }

 private:
  Result<void> result_;
};

/// Returns the command that adds or deletes a rule which puts the main routing table first.
std::vector<std::string> routing_rule(const std::string& action, const Subnet& subnet) {
  return {"ip", "rule", action, "to", to_string(subnet), "lookup", "main"};
}

/// A VPN with a routing table of its own, such as Tailscale, can claim the subnet.
bool is_routed_to(const std::string& interface, const Subnet& subnet) {
  const auto route = run_tool({"ip", "route", "get", address_in(subnet, 2)});
  return route && contains(*route, " dev " + interface + " ");
}

constexpr std::array<const char*, 2> kChains{"INPUT", "OUTPUT"};

/// Returns the command that inserts (-I), checks (-C) or deletes (-D) a rule which accepts the
/// interface's traffic.
std::vector<std::string> firewall_rule(const std::string& action, const std::string& chain,
                                       const std::string& interface) {
  return {"iptables", "-w", action,  chain, chain == "INPUT" ? "-i" : "-o",
          interface,  "-j", "ACCEPT"};
}

bool has_firewall_rules(const std::string& chain) {
  const auto rules = run_tool({"iptables", "-w", "-S", chain});
  return rules && *rules != "-P " + chain + " ACCEPT\n";
}

/// Lets the machines through firewalld, and through ufw or any other user of iptables. Like the
/// interface, this lasts until the next boot.
void open_firewall(CommandSequence& steps, const std::string& interface) {
  steps.run_unless(!tool_succeeds({"firewall-cmd", "--state"}),
                   {"firewall-cmd", "--zone=trusted", "--change-interface=" + interface});
  for (const char* chain : kChains) {
    steps.run_unless(
        !has_firewall_rules(chain) || tool_succeeds(firewall_rule("-C", chain, interface)),
        firewall_rule("-I", chain, interface));
  }
}

/// These commands fail where there is nothing to undo.
void close_firewall(const std::string& interface) {
  (void)run_tool({"firewall-cmd", "--zone=trusted", "--remove-interface=" + interface});
  for (const char* chain : kChains) (void)run_tool(firewall_rule("-D", chain, interface));
}

}  // namespace

Result<std::vector<Subnet>> host_networks() {
  ASSIGN_OR_RETURN(auto routes, run_tool({"ip", "-4", "route", "show", "table", "all"}));
  return parse_routes(routes);
}

Result<void> ensure_network(const ResourceNames& names, const Subnet& subnet) {
  const std::string& net = names.network_namespace;
  const std::string& interface = names.host_interface;
  const std::string host = address_in(subnet, 1) + "/" + std::to_string(subnet.prefix);
  CommandSequence steps;
  steps.run_unless(::access(namespace_path(names).c_str(), F_OK) == 0, {"ip", "netns", "add", net});
  steps.run_unless(tool_succeeds({"ip", "-n", net, "link", "show", "br0"}),
                   {"ip", "-n", net, "link", "add", "br0", "type", "bridge"});
  steps.run_unless(
      tool_succeeds({"ip", "link", "show", interface}),
      {"ip", "link", "add", interface, "type", "veth", "peer", "name", "up0", "netns", net});
  steps.run({"ip", "-n", net, "link", "set", "lo", "up"});
  steps.run({"ip", "-n", net, "link", "set", "br0", "up"});
  steps.run({"ip", "-n", net, "link", "set", "up0", "master", "br0", "up"});
  steps.run({"ip", "addr", "replace", host, "dev", interface});
  steps.run({"ip", "link", "set", interface, "up"});
  // Retry ARP every 100 ms instead of every second, to reach a booting machine sooner.
  steps.run({"sysctl", "-q", "-w", "net.ipv4.neigh." + interface + ".retrans_time_ms=100"});
  steps.run_unless(is_routed_to(interface, subnet), routing_rule("add", subnet));
  open_firewall(steps, interface);
  return std::move(steps).result();
}

Result<void> remove_network(const ResourceNames& names, const Subnet& subnet) {
  close_firewall(names.host_interface);
  // A VPN that starts later puts its rule first again, so there can be several of ours.
  while (tool_succeeds(routing_rule("delete", subnet))) {
  }
  CommandSequence steps;
  steps.run_unless(!tool_succeeds({"ip", "link", "show", names.host_interface}),
                   {"ip", "link", "delete", names.host_interface});
  steps.run_unless(::access(namespace_path(names).c_str(), F_OK) != 0,
                   {"ip", "netns", "delete", names.network_namespace});
  return std::move(steps).result();
}

Result<void> enter_network(const ResourceNames& names) {
  const Descriptor net(::open(namespace_path(names).c_str(), O_RDONLY | O_CLOEXEC));
  if (!net.is_open() || ::setns(net.get(), CLONE_NEWNET) != 0) {
    return Error{Code::Unavailable, namespace_path(names) + ": " + std::strerror(errno)};
  }
  return {};
}

bool is_port_free(const std::string& address, std::uint16_t port) {
  const Descriptor probe(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  // Like the servers themselves, ignore connections in TIME_WAIT.
  const int on = 1;
  ::setsockopt(probe.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  const sockaddr_in name = socket_address(address, port);
  return ::bind(probe.get(), reinterpret_cast<const sockaddr*>(&name), sizeof name) == 0 &&
         ::listen(probe.get(), 1) == 0;
}

Result<std::uint16_t> find_free_port(const std::string& address, std::uint16_t first,
                                     const std::vector<std::uint16_t>& excluded) {
  for (std::uint16_t i = 0; i < kMaxPortAttempts; ++i) {
    const auto port = static_cast<std::uint16_t>(first + i);
    if (std::ranges::find(excluded, port) == excluded.end() && is_port_free(address, port))
      return port;
  }
  return Error{Code::Unavailable,
               "found no free port on " + address + ", starting at " + std::to_string(first)};
}

bool is_port_listening(const std::string& address, std::uint16_t port) {
  const Descriptor probe(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const sockaddr_in name = socket_address(address, port);
  return ::connect(probe.get(), reinterpret_cast<const sockaddr*>(&name), sizeof name) == 0;
}

}  // namespace skep::coordinator::local
