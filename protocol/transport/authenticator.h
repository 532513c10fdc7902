// The ZeroMQ authentication (ZAP, RFC 27) handler. It accepts only the public keys of known nodes.

#pragma once

#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>

#include "protocol/transport/socket.h"

namespace skep::protocol {

class Authenticator {
 public:
  /// Installs the handler in the context. Call this before binding any socket that it must protect.
  static Result<std::unique_ptr<Authenticator>> open(zmq::context_t& context);

  /// Accepts `public_key` (Z85) for `node`, in place of any previous key. A handshake with that key
  /// that is in progress then succeeds: a new agent connects a moment before its key is known.
  void admit(const NodeId& node, std::string_view public_key);
  void revoke(const NodeId& node);

  /// Returns the node for a message's User-Id and key. Returns nullopt if the key has been revoked
  /// or replaced since the handshake.
  std::optional<NodeId> identify(const std::string& user, const std::string& key) const;

  /// Takes all pending authentication requests without blocking. The event loop must call this
  /// when socket() is readable.
  void handle_requests();
  const Socket& socket() const { return socket_; }

 private:
  struct Request {
    std::string sender;  // The routing ID of the connection's session.
    std::string id;
    std::string key;  // Z85
  };

  explicit Authenticator(zmq::context_t& context);
  void accept(const Request& request, const NodeId& node);

  Socket socket_;
  std::unordered_map<std::string, NodeId> by_key_;  // Z85
  std::deque<Request> unanswered_;  // The latest requests with an unknown key, oldest first.
};

}  // namespace skep::protocol
