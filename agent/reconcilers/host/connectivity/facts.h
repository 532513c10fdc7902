// Which ports of the peers answer, and who listens on those of this host.

#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "agent/effects/effect.h"
#include "common/result.h"
#include "protocol/node_spec.h"

namespace skep::agent::connectivity {

/// Consul's server and gossip ports; swarm's manager and gossip ports.
constexpr std::uint16_t kPeerPorts[] = {8300, 8301, 2377, 7946};

struct PeerPort {
  std::string node;
  std::string address;
  std::uint16_t port = 0;
  DialOutcome outcome = DialOutcome::NoResponse;
};

struct Listener {
  std::string address;  // "0.0.0.0", "*", "[::]", "127.0.0.1"
  std::uint16_t port = 0;
  std::string program;  // empty where ss may not say
  std::string pid;
};

struct Facts {
  bool joined_quorum = false;  // Consul has data: the way was proved once, nobody is dialled
  std::vector<Listener> listeners;
  std::vector<PeerPort> peer_ports;
};

std::vector<Effect> probes();
/// Every port of every peer, as long as no quorum was ever here.
std::vector<Effect> follow_up_probes(const protocol::NodeSpec& spec, std::span<const EffectResult> results);
Result<Facts> read(const protocol::NodeSpec& spec, std::span<const EffectResult> results);

/// `ss -Hltnp`, one listener a line.
std::vector<Listener> parse_listeners(const std::string& text);

}  // namespace skep::agent::reach
