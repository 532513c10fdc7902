#include "agent/reconcilers/host/connectivity/facts.h"

#include <sstream>

#include "agent/effects/results.h"
#include "common/strings.h"
#include "protocol/spec/ports.h"

namespace skep::agent::connectivity {
namespace {

// A private network responds within milliseconds. A peer that is off costs this time per port.
constexpr Duration kDialTimeout{1'000};

std::vector<const protocol::Peer*> other_peers(const protocol::NodeSpec& spec) {
  std::vector<const protocol::Peer*> peers;
  for (const auto& peer : spec.peers) {
    if (peer.node != spec.node && !peer.excluded) peers.push_back(&peer);
  }
  return peers;
}

}  // namespace

bool covers(const Listener& listener, const std::string& address, bool loopback) {
  const std::string& bound = listener.address;
  return bound == "0.0.0.0" || bound == "*" || bound == "[::]" || bound == address ||
         (loopback && bound == "127.0.0.1");
}

std::vector<Listener> parse_listeners(const std::string& text) {
  std::vector<Listener> listeners;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream fields(line);
    std::string state;
    std::string queued;
    std::string backlog;
    std::string local;
    if (!(fields >> state >> queued >> backlog >> local)) continue;
    const std::size_t colon = local.rfind(':');
    if (colon == std::string::npos) continue;
    Listener listener{.address = local.substr(0, colon)};
    // Drop the interface suffix, as in "127.0.0.53%lo".
    listener.address = listener.address.substr(0, listener.address.find('%'));
    if (!parse_integer_into(local.substr(colon + 1), listener.port)) continue;
    listener.program = text_between(line, "((\"", "\"");
    listener.pid = text_between(line, "pid=", ",");
    listeners.push_back(std::move(listener));
  }
  return listeners;
}

std::vector<Effect> probes() {
  return {probe_consul_data(), RunTool{.argv = {"ss", "-Hltnp"}}};
}

std::vector<Effect> follow_up_probes(const protocol::NodeSpec& spec,
                                     std::span<const EffectResult> results) {
  if (has_joined_quorum(results[0])) return {};
  std::vector<Effect> effects;
  for (const auto* peer : other_peers(spec)) {
    for (const std::uint16_t port : required_ports(spec.swarm.kind, protocol::IpProtocol::Tcp)) {
      effects.emplace_back(
          Dial{.address = peer->private_address, .port = port, .timeout = kDialTimeout});
    }
  }
  return effects;
}

Result<Facts> read(const protocol::NodeSpec& spec, std::span<const EffectResult> results) {
  Facts facts;
  RETURN_IF_ERROR(as<DirectoryListing>(results[0]));
  facts.joined_quorum = has_joined_quorum(results[0]);
  auto listeners = tool_output(results[1]);
  if (!listeners) return std::move(listeners).error().within("ss");
  facts.listeners = parse_listeners(*listeners);
  if (facts.joined_quorum) return facts;
  std::size_t at = 2;
  for (const auto* peer : other_peers(spec)) {
    for (const std::uint16_t port : required_ports(spec.swarm.kind, protocol::IpProtocol::Tcp)) {
      ASSIGN_OR_RETURN(auto dialled, as<DialResult>(results[at++]));
      facts.peer_ports.push_back({.node = peer->node.value,
                                  .address = peer->private_address,
                                  .port = port,
                                  .outcome = dialled.outcome});
    }
  }
  return facts;
}

}  // namespace skep::agent::connectivity
