// The encrypted ZeroMQ transport: a ROUTER socket on the coordinator and a DEALER on each agent.
//
// Peers are identified by their CURVE keys, never by the content of a message (README.md,
// "Authentication"). Sending and receiving do not block, and nothing here is thread-safe.

#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/ids.h"
#include "common/result.h"
#include "common/secret.h"

namespace skep::protocol {

struct CurveKeys {
  std::string public_key;  // Z85, 40 characters
  Secret secret_key;
};

CurveKeys generate_curve_keys();

struct Received {
  NodeId from;
  std::string bytes;
};

/// The coordinator's endpoint.
class Router {
 public:
  virtual ~Router() = default;

  /// Readable when a message may have arrived. Then call receive() until it returns nullopt.
  virtual int descriptor() const = 0;
  virtual std::optional<Received> receive() = 0;

  /// Fails with Code::Unavailable if the node is not connected, has not sent a message yet, or has
  /// a full queue. Fails with Code::Invalid if the message is too large.
  virtual Result<void> send(const NodeId& to, std::string_view bytes) = 0;

  /// Accepts `public_key` as the identity of `node`, and revokes its previous key.
  virtual void admit(const NodeId& node, std::string_view public_key) = 0;
  /// Closes the node's connections and drops its messages, including those already queued.
  virtual void revoke(const NodeId& node) = 0;

  /// Returns the bound address with its actual port, such as "tcp://10.77.0.1:7411".
  virtual std::string endpoint() const = 0;
};

/// Listens on a ZeroMQ endpoint; "tcp://10.77.0.1:*" picks a free port. No peer is accepted until
/// its key is admitted. Fails with Code::Unavailable if the address cannot be bound.
Result<std::unique_ptr<Router>> bind_router(const std::string& endpoint, const CurveKeys& keys);

/// The agent's endpoint. Poll and read it like a Router.
class Dealer {
 public:
  virtual ~Dealer() = default;
  virtual int descriptor() const = 0;
  virtual std::optional<std::string> receive() = 0;
  /// Fails with Code::Unavailable while disconnected or if the queue is full.
  virtual Result<void> send(std::string_view bytes) = 0;
  /// Returns true once after each new connection. The caller must then send a Hello.
  virtual bool take_new_connection() = 0;
  virtual bool connected() const = 0;
};

/// Connects to `endpoint` ("tcp://..." or "ipc://...") in the background, and reconnects forever.
/// The server must prove that it owns `coordinator_key`.
Result<std::unique_ptr<Dealer>> dial(const std::string& endpoint, const CurveKeys& keys,
                                     const std::string& coordinator_key);

}  // namespace skep::protocol
