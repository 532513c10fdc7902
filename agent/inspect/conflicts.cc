// Looks for accounts, programs and networks that use the cluster's IDs, ports and addresses.

#include <algorithm>
#include <map>

#include "agent/clients/json.h"
#include "agent/effects/results.h"
#include "agent/inspect/checks.h"
#include "agent/reconcilers/host/connectivity/facts.h"
#include "agent/reconcilers/host/users/reconciler.h"
#include "agent/reconcilers/shared/routes.h"
#include "common/ipv4.h"
#include "common/reasons/docker.h"
#include "common/reasons/host.h"
#include "common/strings.h"
#include "protocol/spec/ports.h"

namespace skep::agent::inspect {
namespace {

using connectivity::Listener;
using protocol::IpProtocol;
using protocol::Port;

constexpr std::uint16_t kConsulDnsPort = 53;
/// A shorter prefix is a summary route, such as 10.0.0.0/8 on SoftLayer, and not a network.
constexpr int kShortestNetworkPrefix = 16;

std::vector<Port> needed_ports(const protocol::NodeSpec& spec) {
  std::vector<Port> ports{{IpProtocol::Tcp, spec.galera.client_port, "galera.client.port"},
                          {IpProtocol::Tcp, spec.endpoint.writer_port, "client.writer_port"},
                          {IpProtocol::Tcp, spec.endpoint.reader_port, "client.reader_port"}};
  if (!spec.galera.publish) ports.clear();
  for (const auto& fixed : {cluster_ports(spec.swarm.kind), client_ports(spec.swarm.kind)})
    ports.insert(ports.end(), fixed.begin(), fixed.end());
  if (spec.consul.store.enabled)
    ports.push_back({IpProtocol::Tcp, protocol::kStorePort, "Docker's cluster store"});
  return ports;
}

bool is_in_the_way(const Host& host, const Listener& listener) {
  // The kernel owns the socket of VXLAN, so ss shows no program for it.
  const std::vector<std::string> own{"consul", "dockerd", "docker-proxy", "haproxy", "swarm", ""};
  if (host.enrolled && contains(own, listener.program)) return false;
  const bool loopback = listener.port == kConsulDnsPort || listener.port == protocol::kStorePort;
  return connectivity::covers(listener, host.context.spec.self().private_address, loopback);
}

CheckResult port_conflict(const Host& host, const Port& port, const Listener& listener) {
  const std::string number = std::to_string(port.number);
  const bool kernel = listener.pid.empty();
  return CheckResult::fail(
      Check::Ports, Reason::PortInUse,
      to_upper(protocol::to_string(port.protocol)) + " " + number + " is in use by " +
          (kernel ? "the kernel" : listener.program),
      {.cause = "The cluster needs this port: " + std::string(port.purpose) + ".",
       .evidence = {"listening on " + listener.address + ":" + number +
                    (kernel ? "" : ", pid " + listener.pid)},
       .fix = {kernel ? "Find and delete the tunnel: " + host.remote("ip -details link")
                      : "Find its service, then stop and disable it: " +
                            host.remote("systemctl status " + listener.pid)}});
}

}  // namespace

CheckResult check_users(const Host& host) {
  const users::UsersReconciler reconciler(host.context);
  const auto observed = host.observe(reconciler);
  const auto decision = reconciler.decide(observed);
  if (decision) return CheckResult::pass(Check::Users, "no conflicts");
  CheckResult result = from_error(Check::Users, decision.error());
  const bool stays_joined = host.enrolled && host.context.spec.rebuild == 0;
  if (stays_joined && reconciler.is_tolerable(decision.error(), observed))
    result.status = protocol::CheckStatus::Warn;
  return result;
}

CheckResults check_ports(const Host& host) {
  std::map<IpProtocol, std::vector<Listener>> listeners;
  for (const IpProtocol kind : {IpProtocol::Tcp, IpProtocol::Udp}) {
    const auto output = tool_output(
        host.execute(RunTool{.argv = {"ss", kind == IpProtocol::Tcp ? "-Hltnp" : "-Hlunp"}}));
    if (!output) return {from_error(Check::Ports, output.error())};
    listeners[kind] = connectivity::parse_listeners(*output);
  }
  CheckResults results;
  for (const Port& port : needed_ports(host.context.spec)) {
    const std::vector<Listener>& all = listeners[port.protocol];
    const auto taken = std::ranges::find_if(all, [&](const Listener& listener) {
      return listener.port == port.number && is_in_the_way(host, listener);
    });
    if (taken != all.end()) results.push_back(port_conflict(host, port, *taken));
  }
  if (results.empty()) return {CheckResult::pass(Check::Ports, "no conflicts")};
  return results;
}

CheckResults check_daemon_json(const Host& host) {
  const std::string path = "/etc/docker/daemon.json";
  const auto text = file_text(host.execute(ReadFile{path}));
  if (!text || !*text || is_blank(**text) || JsonDocument(**text).root().is_object()) return {};
  return {CheckResult::fail(Check::Packages, Reason::DockerStartFailed,
                            path + " is not a valid JSON object",
                            {.cause = "Skep cannot keep the host's own Docker settings.",
                             .fix = {"Correct the file, or delete it."}})};
}

CheckResult check_subnets(const Host& host) {
  const std::string& name = host.context.spec.network.subnet;
  const auto overlay = parse_cidr(name);
  const auto& settings = host.context.spec.engine.settings;
  const auto bridge = parse_cidr(settings.contains("bip") ? trim(settings.at("bip"), "\"") : "");
  for (const HostRoute& route : read_routes(host.execute(probe_routes()))) {
    if (route.destination.prefix < kShortestNetworkPrefix) continue;
    const std::string evidence =
        "the host has a route to " + to_string(route.destination) + " on " + route.interface;
    if (bridge && route.interface != "docker0" && route.destination.overlaps(*bridge)) {
      return CheckResult::fail(Check::Subnets, Reason::SubnetOverlap,
                               "the subnet of engine.settings.bip is in use",
                               {"Docker's bridge would cut the host off from that network.",
                                {evidence},
                                {"Set engine.settings.bip to an unused subnet."}});
    }
    if (!overlay || !route.destination.overlaps(*overlay)) continue;
    // The subnet of an existing cluster cannot be changed.
    const auto status = host.enrolled ? protocol::CheckStatus::Warn : protocol::CheckStatus::Fail;
    return {
        Check::Subnets,
        status,
        "the overlay subnet " + name + " is in use",
        Reason::SubnetOverlap,
        {.cause = "MariaDB could not reach, or answer, the machines with these addresses.",
         .evidence = {evidence},
         .fix = {"Remove the route or, for a new cluster, set network.subnet to an unused one."}}};
  }
  return CheckResult::pass(Check::Subnets, "no conflicts with " + name);
}

}  // namespace skep::agent::inspect
