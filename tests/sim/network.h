// Network: the way between agents and the coordinator, with the real codec at both ends.
//
// Faults: a message is late, lost, said twice or overtaken, a connection breaks, a way is cut in
// one direction, an end dies.  A message of a connection that broke is gone.
//
// Ends of different builds are a minor version apart: the younger one says more than the older one
// knows, and hears nothing of what is new.

#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "common/ids.h"
#include "protocol/codec.h"
#include "protocol/messages.h"
#include "tests/sim/environment.h"

namespace skep::sim {

/// One end of a connection; given by whoever lives there now.
struct Peer {
  std::string build;                   // "0.1.0"
  std::function<void()> on_connected;     // agents only
  std::function<void()> on_disconnected;  // agents only
  std::function<void(const NodeId& from, std::uint64_t sequence, protocol::Message&&)> on_message;
};

class Network {
 public:
  enum class Direction { ToAgent, ToCoordinator };

  explicit Network(Environment& env) : env_(env) {}

  /// The coordinator listens, to whom it admitted before, too; all is gone with
  /// forget_coordinator().
  void listen(Peer peer);
  void admit(const NodeId& node, const std::string& key);
  void stop_listening();

  /// An agent dials with its key until it hangs up.
  void dial(const NodeId& node, const std::string& key, Peer peer);
  void hang_up(const NodeId& node);

  void to_agent(const NodeId& node, const protocol::Message& message);
  void to_coordinator(const NodeId& node, const protocol::Message& message);

  /// Nothing passes this way for so long; heartbeats break the connection meanwhile.
  void block(const NodeId& node, Direction direction, Duration time);
  /// The connection breaks; the agent dials again.
  void cut(const NodeId& node);

 private:
  struct Connection {
    Peer agent;
    std::string key;
    bool dialing = false;
    bool up = false;
    std::uint64_t session = 0;         // of this connection; what is under way in a former one is gone
    std::array<Tick, 2> last_sent{};     // when the last message of a way was sent
    std::array<Tick, 2> last_arrival{};     // and when it arrives
    std::array<Tick, 2> blocked_until{};  // until then
  };

  void try_to_connect(const NodeId& node);
  void disconnect(Connection& connection);
  bool is_blocked(const Connection& connection) const;
  using Connections = std::map<NodeId, Connection>;
  std::string serialize(const Connection& connection, Direction direction, const protocol::Message& message);
  void transmit(const NodeId& node, Direction direction, const protocol::Message& message);
  void arrive(Connections::value_type& node, Direction direction, const std::string& bytes);

  Environment& env_;
  Peer coordinator_;
  bool listening_ = false;
  std::map<NodeId, std::string> admitted_;
  Connections connections_;
  std::uint64_t sequence_ = 0;
};

}  // namespace skep::sim
