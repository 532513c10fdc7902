#include "agent/reconcilers/host/connectivity/reconciler.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/reasons/host.h"
#include "protocol/spec/ports.h"

namespace skep::agent::connectivity {
namespace {

// A port that the cluster needs, and the only program that may listen on it.
struct RequiredPort {
  std::string_view program;
  std::uint16_t port;
  bool loopback;  // The program also listens on 127.0.0.1.
};

// The message names this many unreachable ports and counts the rest.
constexpr std::size_t kMaxNamedPorts = 3;

bool conflicts(const Listener& listener, const RequiredPort& required, const std::string& address) {
  if (listener.port != required.port || listener.program == required.program) return false;
  return covers(listener, address, required.loopback);
}

std::string describe_port(const PeerPort& peer) {
  return peer.node + " " + peer.address + ":" + std::to_string(peer.port);
}

std::string describe_unreachable(const std::vector<PeerPort>& peer_ports, const Desired& desired) {
  std::string description;
  std::size_t unreachable = 0;
  for (const PeerPort& entry : peer_ports) {
    if (entry.outcome != DialOutcome::NoResponse) continue;
    if (++unreachable <= kMaxNamedPorts)
      description += (description.empty() ? "" : ", ") + describe_port(entry);
  }
  if (unreachable == 0) return "";
  if (unreachable > kMaxNamedPorts)
    description += " and " + std::to_string(unreachable - kMaxNamedPorts) + " more";
  return fmt::format(
      "{} {} unreachable; check that the peer is running and that firewalls allow TCP {}, UDP {}",
      description, unreachable == 1 ? "is" : "are",
      fmt::join(required_ports(desired.swarm, protocol::IpProtocol::Tcp), " "),
      fmt::join(required_ports(desired.swarm, protocol::IpProtocol::Udp), " "));
}

bool has_reachable_peer(const std::vector<PeerPort>& peer_ports) {
  return std::ranges::any_of(peer_ports, [&](const PeerPort& peer) {
    return std::ranges::none_of(peer_ports, [&](const PeerPort& entry) {
      return entry.node == peer.node && entry.outcome == DialOutcome::NoResponse;
    });
  });
}

}  // namespace

Result<Decision> decide(const Facts& facts, const Desired& desired) {
  const RequiredPort ports[] = {{"consul", 53, true},
                                {"consul", 8300, false},
                                {"consul", 8301, false},
                                {"dockerd", 2376, false},
                                {"dockerd", 2377, false},
                                {"dockerd", 7946, false},
                                {"docker-proxy", desired.client_port, false}};
  for (const Listener& listener : facts.listeners) {
    const auto taken =
        std::find_if(std::begin(ports), std::end(ports), [&](const RequiredPort& required) {
          return conflicts(listener, required, desired.address);
        });
    if (taken == std::end(ports)) continue;
    return Error{Code::Unavailable,
                 "port " + std::to_string(listener.port) + " on " + listener.address +
                     " is in use by " +
                     (listener.program.empty() ? "another program" : listener.program) +
                     (listener.pid.empty() ? "" : ", pid " + listener.pid) + "; " +
                     std::string(taken->program) + " needs it",
                 Reason::PortInUse};
  }
  // After the first bring-up, a peer that is down must not block this node.
  if (facts.joined_quorum) return Satisfied{};
  if (desired.cluster_exists && has_reachable_peer(facts.peer_ports)) return Satisfied{};
  if (const std::string unreachable = describe_unreachable(facts.peer_ports, desired);
      !unreachable.empty()) {
    return Wait{.reason = Reason::PeerPortsUnreachable,
                .message = unreachable,
                .recheck_after = Duration(2'000)};
  }
  return Satisfied{};
}

ConnectivityReconciler::ConnectivityReconciler(const Context& context)
    : spec_(context.spec),
      desired_{.address = spec_.self().private_address,
               .client_port = spec_.galera.publish ? spec_.galera.client_port : std::uint16_t{0},
               .cluster_exists = !spec_.galera.state_uuid.empty(),
               .swarm = spec_.swarm.kind} {}

Result<Decision> ConnectivityReconciler::decide(std::span<const EffectResult> results) const {
  ASSIGN_OR_RETURN(auto facts, read(spec_, results));
  return connectivity::decide(facts, desired_);
}

}  // namespace skep::agent::connectivity
