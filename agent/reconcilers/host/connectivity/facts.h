// Observes which peer ports are reachable and which programs listen on this host.

#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "agent/effects/effect.h"
#include "common/result.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::connectivity {

struct PeerPort {
  std::string node;
  std::string address;
  std::uint16_t port = 0;
  DialOutcome outcome = DialOutcome::NoResponse;
};

struct Listener {
  std::string address;  // "0.0.0.0", "*", "[::]", "127.0.0.1"
  std::uint16_t port = 0;
  std::string program;  // Empty if ss does not show it.
  std::string pid;
};

/// Returns whether `listener` occupies its port on `address` or, with `loopback`, on 127.0.0.1.
bool covers(const Listener& listener, const std::string& address, bool loopback);

struct Facts {
  /// Whether this node has been part of the Consul cluster before. If so, the network is known to
  /// have worked, and no peer is probed.
  bool joined_quorum = false;
  std::vector<Listener> listeners;
  std::vector<PeerPort> peer_ports;
};

std::vector<Effect> probes();
/// Dials each peer that is not excluded, unless this node has joined a quorum before.
std::vector<Effect> follow_up_probes(const protocol::NodeSpec& spec,
                                     std::span<const EffectResult> results);
Result<Facts> read(const protocol::NodeSpec& spec, std::span<const EffectResult> results);

/// Parses the output of `ss -Hltnp`. Skips malformed lines.
std::vector<Listener> parse_listeners(const std::string& text);

}  // namespace skep::agent::connectivity
