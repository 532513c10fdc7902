// Builds commands for the admin socket of the node's HAProxy, and parses its responses. Pure.
//
// HAProxy's configuration file lists no servers and no health checks. Members are added and removed
// at run time, so a new process forwards nothing, and a change of members needs no reload.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/effects/effect.h"
#include "common/ids.h"
#include "common/result.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::haproxy {

constexpr std::string_view kContainer = "skep-proxy";
/// Has the same path on the host and in the container.
constexpr std::string_view kAdminSocket = "/var/lib/skep/proxy/admin.sock";

enum class ServerState : std::uint8_t {
  Ready,     // Gets new connections.
  Draining,  // Keeps its connections, but gets no new ones.
  Closed,    // Its connections are closed.
};

/// A member behind one of the proxy's ports.
struct Server {
  NodeId node;
  std::string address;  // "10.77.0.11:3306"
  ServerState state = ServerState::Ready;
  std::uint32_t connections = 0;       // Only observed.
  std::vector<std::string> clients{};  // Only observed, by show_clients(): "10.77.0.1:40312".
  bool operator==(const Server&) const = default;
};

/// The writer port or the reader port.
struct Port {
  bool listening = false;  // If false, new connections are refused and existing ones continue.
  std::vector<Server> servers{};
  bool operator==(const Port&) const = default;
};

/// While this server of the writer port is Ready, the port *holds*: the server's address refuses
/// new connections, which are retried until a member is Ready. No node can have that name.
///
/// Setting the port's maxconn to 0 would be simpler, but raising it again deadlocks HAProxy 2.6.12.
inline constexpr std::string_view kHoldServer = "_hold";

struct State {
  Port writer{};
  Port reader{};
  bool operator==(const State&) const = default;
};

/// Returns the value of proxy_protocol_networks that admits all proxies: "10.0.0.1,10.0.0.2".
std::string source_addresses(const protocol::NodeSpec& spec);

/// Returns the probe for read_state().
CallProxy show_state();
/// Like show_state(), but also fills in Server::clients.
CallProxy show_clients();

/// Parses the response to show_state() or change_state(). Passes on the error of a failed call,
/// which means that the proxy is down. Returns Code::Corrupt for a malformed response.
Result<State> read_state(const EffectResult& result);

/// Returns the call that takes the proxy from `observed` to `desired` and then shows its state, or
/// nullopt if nothing differs. A server that `desired` omits is closed and, in a later call,
/// deleted. New servers become ready before old ones are drained, so no client is refused.
std::optional<CallProxy> change_state(const State& observed, const State& desired);

}  // namespace skep::agent::haproxy
