#include "coordinator/preflight/network.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

#include "common/reasons/commands.h"
#include "common/strings.h"

namespace skep::coordinator::checks {
namespace {

using protocol::Arrival;
using protocol::IpProtocol;
using Senders = std::vector<const InspectedHost*>;

/// Packets of these sizes show roughly where a path's limit is.
constexpr std::uint32_t kCommonMtus[] = {576,  800,  1000, 1100, 1200, 1280, 1300, 1350, 1380,
                                         1400, 1420, 1450, 1460, 1476, 1492, 1500, 4000, 8500};

enum class PortState : std::uint8_t { Open, NotYetOpened, LostOnTheWay, Dropped, Unanswered };

/// The probes that have ended in one PortState.
struct ProbeGroup {
  std::set<std::string> senders;
  std::set<std::uint16_t> ports;
  std::vector<std::string> paths;
};

Arrival find_arrival(const InspectedHost& from, const InspectedHost& to, IpProtocol kind,
                     std::uint16_t port) {
  const auto found = std::ranges::find_if(to.report.arrivals, [&](const Arrival& arrival) {
    return arrival.from == from.name() && arrival.protocol == kind && arrival.port == port;
  });
  return found == to.report.arrivals.end() ? Arrival{} : *found;
}

PortState port_state(const InspectedHost& from, const InspectedHost& to, IpProtocol kind,
                     std::uint16_t port) {
  const bool tcp = kind == IpProtocol::Tcp;
  const auto answer = std::ranges::find_if(from.answers, [&](const protocol::TcpAnswer& each) {
    return each.to == to.name() && each.port == port;
  });
  const bool answered = tcp && answer != from.answers.end();
  if (answered && answer->connected) return PortState::Open;
  // A refusal alone shows nothing, because a firewall can send it too.
  const Arrival arrival = find_arrival(from, to, kind, port);
  if (arrival.largest_accepted > 0)
    return !tcp || answered ? PortState::Open : PortState::Unanswered;
  if (arrival.largest_seen == 0) return PortState::LostOnTheWay;
  const bool admitted = from.report.joined && to.report.joined;
  // Docker forwards this port, so the refusal of a member that is starting bypasses the capture.
  if (admitted && answered && port == to.target.spec.self().client_port) return PortState::Open;
  return admitted || to.report.firewall.empty() ? PortState::Dropped : PortState::NotYetOpened;
}

Explanation explain_blocked(PortState state, const ProbeGroup& group, const std::string& ports,
                            const std::string& node) {
  if (state == PortState::Dropped) {
    return {"The packets reach " + node + ", where a rule that Skep does not manage drops them.",
            group.paths,
            {"Find the rule: skep ssh " + node + " -- sh -c 'nft list ruleset; iptables-save'",
             "Remove it, or let it accept " + ports + " from the other nodes."}};
  }
  return {state == PortState::Unanswered
              ? "The packets reach " + node + ", but its replies do not get back."
              : "The packets do not reach the network interface of " + node + ".",
          group.paths,
          {"Allow " + ports +
           " between the nodes' private addresses. Check security groups, "
           "VLANs, routes, and the hosts' rules for outgoing packets."}};
}

CheckResults check_ports(const InspectedHost& to, const Senders& senders, IpProtocol kind) {
  const Check check = kind == IpProtocol::Tcp ? Check::Tcp : Check::Udp;
  const protocol::Peer& self = to.target.spec.self();
  const std::vector<std::uint16_t> ports = probed_ports(kind, self, to.target.spec.swarm.kind);
  std::map<PortState, ProbeGroup> groups;
  for (const InspectedHost* from : senders) {
    const std::string path =
        "probed " + self.private_address + " from " + from->target.spec.self().private_address;
    for (const std::uint16_t port : ports) {
      ProbeGroup& group = groups[port_state(*from, to, kind, port)];
      group.ports.insert(port);
      if (group.senders.insert(from->name().value).second) group.paths.push_back(path);
    }
  }
  CheckResults failures;
  for (const auto& [state, group] : groups) {
    if (state == PortState::Open || state == PortState::NotYetOpened) continue;
    const std::string blocked =
        fmt::format("{} {}", to_upper(protocol::to_string(kind)), fmt::join(group.ports, ", "));
    failures.push_back(CheckResult::fail(check, Reason::PortsBlocked,
                                         blocked + " blocked from " + join(group.senders, ", "),
                                         explain_blocked(state, group, blocked, to.name().value)));
  }
  if (!failures.empty()) return failures;
  std::string message = fmt::format("{} reachable", fmt::join(ports, ", "));
  if (groups.contains(PortState::NotYetOpened))
    message += " as far as " + to.report.firewall + ", which Skep will open (not tested beyond)";
  return {CheckResult::pass(check, message)};
}

/// Returns the size of the packets that the cluster would send along a path.
std::uint32_t required_mtu(const InspectedHost& from, const InspectedHost& to) {
  if (to.target.configured_mtu != 0) return to.target.configured_mtu;
  // TCP and a new overlay network adapt to the smaller interface. An existing network does not.
  const bool joins_later = from.report.joined && !to.report.joined;
  return std::min(from.mtu, joins_later ? std::max(to.mtu, protocol::kEthernetMtu) : to.mtu);
}

CheckResult check_path_mtu(const InspectedHost& to, const Senders& senders) {
  std::optional<std::uint32_t> path_mtu;
  bool lost = false;
  std::vector<std::string> evidence;
  for (const InspectedHost* from : senders) {
    const Arrival arrival = find_arrival(*from, to, IpProtocol::Udp, protocol::kVxlanPort);
    if (arrival.largest_seen == 0) continue;
    // An open firewall may still drop large packets. It sees fragments only after reassembly.
    const std::uint32_t whole = arrival.largest_accepted == 0
                                    ? arrival.largest_seen
                                    : std::min(arrival.largest_seen, arrival.largest_accepted);
    path_mtu = std::min(path_mtu.value_or(whole), whole);
    if (whole >= (to.target.configured_mtu != 0 ? to.target.configured_mtu : from->mtu)) continue;
    lost = lost || (whole < required_mtu(*from, to) && !arrival.fragmented);
    evidence.push_back(fmt::format("from {} (MTU {}) to {} (MTU {}), the largest {} had {} bytes",
                                   from->name().value, from->mtu, to.name().value, to.mtu,
                                   arrival.fragmented ? "fragment" : "packet", whole));
  }
  if (!path_mtu) {
    return CheckResult::warn(Check::Mtu, Reason::NotChecked, "not tested, as no UDP probe arrived",
                             {.fix = {"Unblock the UDP ports, then run `skep check` again."}});
  }
  if (evidence.empty()) return CheckResult::pass(Check::Mtu, fmt::format("{} bytes", *path_mtu));
  const std::string size = std::to_string(*path_mtu);
  return {Check::Mtu,
          lost ? CheckStatus::Fail : CheckStatus::Warn,
          "the path carries only " + size + " bytes",
          Reason::PathMtuTooSmall,
          {lost ? "Larger packets are lost, so state transfers and large writes would hang."
                : "The nodes' MTUs differ, or a router fragments packets. The cluster can run.",
           evidence,
           {"Raise the MTU along the path.",
            lost ? "Or, for a new cluster, lower network.mtu and all private interfaces to " +
                       size + "."
                 : "Or accept it: with network.mtu set to " + size + ", this check passes."}}};
}

bool took_part(const InspectedHost& host) {
  return !host.error && host.mtu > 0;
}

}  // namespace

protocol::ProbeRequest plan_probes(std::span<const InspectedHost> hosts) {
  std::vector<NodeId> peers;
  std::set<std::uint32_t> sizes(std::begin(kCommonMtus), std::end(kCommonMtus));
  for (const InspectedHost& host : hosts) {
    if (!took_part(host)) continue;
    peers.push_back(host.name());
    sizes.insert(host.mtu);
    if (host.target.configured_mtu != 0) sizes.insert(host.target.configured_mtu);
  }
  return {std::move(peers), {sizes.begin(), sizes.end()}};
}

CheckResults check_paths_to(const InspectedHost& receiver, std::span<const InspectedHost> hosts) {
  Senders senders;
  for (const InspectedHost& host : hosts) {
    const bool wanted = !host.target.network_only || !receiver.target.network_only;
    if (wanted && took_part(host) && host.name() != receiver.name()) senders.push_back(&host);
  }
  if (senders.empty() || !took_part(receiver)) return {};
  if (!receiver.report.capture_error.empty()) {
    return {CheckResult::warn(Check::Tcp, Reason::NotChecked, "TCP, UDP and MTU were not tested",
                              {.evidence = {receiver.report.capture_error},
                               .fix = {"Give root on this host the capability CAP_NET_RAW."}})};
  }
  CheckResults results = check_ports(receiver, senders, IpProtocol::Tcp);
  std::ranges::move(check_ports(receiver, senders, IpProtocol::Udp), std::back_inserter(results));
  results.push_back(check_path_mtu(receiver, senders));
  return results;
}

}  // namespace skep::coordinator::checks
