// The dialogue with `skep-agent inspect` over SSH. Each request and reply is one line of JSON.
//
//   InspectRequest -> InspectStarted     The host now watches for probes.
//   ProbeRequest   -> TcpAnswer list     The host has probed its peers.
//   null           -> HostReport
//
// The coordinator completes each step on all hosts before it starts the next one. Both ends are
// always the same build, so there is no version.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/time.h"
#include "protocol/encoding/fields.h"
#include "protocol/report/check_result.h"
#include "protocol/spec/ports.h"

namespace skep::protocol {

struct InspectRequest {
  std::string spec;           // The node's future spec: encode(NodeSpec) in base64.
  bool network_only = false;  // The host takes part only so that others can test the path to it.
};

struct InspectStarted {
  Utc time;
  std::uint32_t mtu = 0;  // Of the interface with the private address. 0 if there is none.
};

struct ProbeRequest {
  std::vector<NodeId> peers;
  /// The sizes of the packets to send to kVxlanPort, in bytes with the IP header.
  std::vector<std::uint32_t> sizes;
};

/// Returns the ports of `peer` that all other nodes must be able to reach.
inline std::vector<std::uint16_t> probed_ports(IpProtocol protocol, const Peer& peer,
                                               SwarmKind swarm) {
  std::vector<std::uint16_t> ports = required_ports(swarm, protocol);
  if (protocol == IpProtocol::Tcp && !peer.arbitrator && peer.published)
    ports.push_back(peer.client_port);
  return ports;
}

/// A connection attempt that was accepted or refused, as opposed to one that got no answer.
struct TcpAnswer {
  NodeId to;
  std::uint16_t port = 0;
  bool connected = false;
};

/// The probes from one peer that have reached one port. Sizes are bytes, with the IP header.
struct Arrival {
  NodeId from;
  IpProtocol protocol = IpProtocol::Tcp;
  std::uint16_t port = 0;
  std::uint32_t largest_seen = 0;      // On the network interface.
  std::uint32_t largest_accepted = 0;  // Behind the host's firewall. 0 if it has dropped all.
  bool fragmented = false;
};

struct HostReport {
  CheckResults results;
  /// The stored state if it names another cluster. `results` is then empty.
  std::optional<PersistentState> foreign_state;
  /// If probes were dropped: the firewall that Skep manages, such as "ufw". Empty if none.
  std::string firewall;
  bool joined = false;  // The host has been set up for this cluster, and not taken down.
  std::vector<Arrival> arrivals;
  std::string capture_error;  // If set, the host could not watch for probes.
};

template <Is<InspectRequest> M, typename F>
void fields(M& m, F&& f) {
  f("spec", m.spec);
  f("network_only", m.network_only);
}

template <Is<InspectStarted> M, typename F>
void fields(M& m, F&& f) {
  f("time", m.time);
  f("mtu", m.mtu);
}

template <Is<ProbeRequest> M, typename F>
void fields(M& m, F&& f) {
  f("peers", m.peers);
  f("sizes", m.sizes);
}

template <Is<TcpAnswer> M, typename F>
void fields(M& m, F&& f) {
  f("to", m.to);
  f("port", m.port);
  f("connected", m.connected);
}

template <Is<Arrival> M, typename F>
void fields(M& m, F&& f) {
  f("from", m.from);
  f("protocol", m.protocol);
  f("port", m.port);
  f("largest_seen", m.largest_seen);
  f("largest_accepted", m.largest_accepted);
  f("fragmented", m.fragmented);
}

template <Is<CheckResult> M, typename F>
void fields(M& m, F&& f) {
  f("check", m.check);
  f("status", m.status);
  f("message", m.message);
  f("reason", m.reason);
  f("explanation", m.explanation);
}

template <Is<HostReport> M, typename F>
void fields(M& m, F&& f) {
  f("results", m.results);
  f("foreign_state", m.foreign_state);
  f("firewall", m.firewall);
  f("joined", m.joined);
  f("arrivals", m.arrivals);
  f("capture_error", m.capture_error);
}

}  // namespace skep::protocol
