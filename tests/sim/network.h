// Simulates the connections between agents and the coordinator, using the real codec.
//
// Messages can be delayed, lost, duplicated or reordered. A connection can be blocked in one
// direction, or break and lose the messages in flight.
//
// There can be two coordinators. Like its relays, an agent then prefers the higher term.
//
// Peers of different builds are one minor version apart: the newer one sends an unknown field.

#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "common/ids.h"
#include "protocol/encoding/codec.h"
#include "protocol/messages.h"
#include "tests/sim/environment.h"

namespace skep::sim {

/// The machine of a coordinator. Only runs with a standby use the second.
enum class Site : std::uint8_t { First, Second };

/// One end of a connection.
struct Peer {
  std::string build;                      ///< For example "0.1.0".
  std::string coordinator_key{};          ///< Both ends must have the same one.
  Term term = 0;                          ///< Coordinators only.
  std::function<void()> on_connected;     ///< Agents only.
  std::function<void()> on_disconnected;  ///< Agents only.
  std::function<void(const NodeId& from, std::uint64_t sequence, protocol::Message&&)> on_message;
};

class Network {
 public:
  enum class Direction { ToAgent, ToCoordinator };

  explicit Network(Environment& env) : env_(env) {}

  /// Accepts connections from admitted agents, including those admitted earlier.
  void listen(Site site, Peer peer);
  void admit(Site site, const NodeId& node, const std::string& key);
  void revoke(Site site, const NodeId& node);
  /// Drops all connections and admitted keys.
  void stop_listening(Site site);

  /// Separates a coordinator from these nodes, and reconnects it to all others.
  void separate(Site site, std::set<NodeId> nodes);
  bool reaches(Site site, const NodeId& node) const { return !at(site).separated.contains(node); }
  /// Whether any coordinator would have a relay to the node.
  bool has_coordinator(const NodeId& node) const { return preferred_site(node).has_value(); }

  /// Connects an agent, and keeps reconnecting until hang_up().
  void dial(const NodeId& node, const std::string& key, Peer peer);
  void hang_up(const NodeId& node);

  void to_agent(Site site, const NodeId& node, const protocol::Message& message);
  void to_coordinator(const NodeId& node, const protocol::Message& message);

  /// Drops all traffic in one direction for `time`. After a few seconds, this breaks the
  /// connection.
  void block(const NodeId& node, Direction direction, Duration time);
  /// Breaks the connection. The agent reconnects.
  void cut(const NodeId& node);

 private:
  struct Listener {
    Peer peer;
    bool listening = false;
    std::map<NodeId, std::string> admitted;
    std::set<NodeId> separated;
  };
  struct Connection {
    Site site = Site::First;  ///< Of the current or last connection.
    Peer agent;
    std::string key;
    bool dialing = false;
    bool up = false;
    std::uint64_t session = 0;        ///< Messages from an earlier session are dropped.
    std::array<Tick, 2> last_sent{};  ///< The arrays are indexed by Direction.
    std::array<Tick, 2> last_arrival{};
    std::array<Tick, 2> blocked_until{};
  };

  Listener& at(Site site) { return listeners_[static_cast<std::size_t>(site)]; }
  const Listener& at(Site site) const { return listeners_[static_cast<std::size_t>(site)]; }
  bool is_anyone_listening() const { return listeners_[0].listening || listeners_[1].listening; }
  std::optional<Site> preferred_site(const NodeId& node) const;
  void reconnect_if_displaced(const NodeId& node);
  void try_to_connect(const NodeId& node);
  void disconnect(Connection& connection);
  bool is_blocked(const Connection& connection) const;
  using Connections = std::map<NodeId, Connection>;
  std::string serialize(const Connection& connection, Direction direction,
                        const protocol::Message& message);
  void transmit(const NodeId& node, Direction direction, const protocol::Message& message);
  void arrive(Connections::value_type& node, Direction direction, const std::string& bytes);

  Environment& env_;
  std::array<Listener, 2> listeners_;
  Connections connections_;
  std::uint64_t sequence_ = 0;
};

}  // namespace skep::sim
