#include "coordinator/providers/local/network.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <sched.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "common/descriptor.h"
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
  return std::move(steps).result();
}

Result<void> remove_network(const ResourceNames& names) {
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
