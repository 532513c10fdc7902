// A cppzmq socket that never blocks, and returns errors as values. Internal to the transport.

#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>
#include <zmq.hpp>

#include "common/result.h"
#include "common/spawn.h"
#include "protocol/transport/transport.h"

namespace skep::protocol {

/// One frame of a message. The sender's details are set only on the last frame.
struct Frame {
  std::string bytes;
  std::string user;     // The User-Id from the ZAP handler, or empty.
  std::string key;      // The public key that the sender authenticated with.
  int descriptor = -1;  // ZMQ_SRCFD
};

enum class SendStatus : std::uint8_t { Sent, NoPeer, QueueFull, Failed };

class Socket {
 public:
  /// `context` must outlive the socket. Each endpoint needs its own, because a context has only one
  /// ZAP handler.
  Socket(zmq::context_t& context, zmq::socket_type type) : socket_(context, type) {}
  Socket(const Socket&) = delete;
  Socket& operator=(const Socket&) = delete;
  ~Socket();

  Result<void> set(int option, int value);
  Result<void> set(int option, std::string_view value);
  Result<int> get_int(int option) const;
  Result<std::string> get_string(int option) const;
  Result<void> bind(const std::string& endpoint);
  Result<void> connect(const std::string& endpoint);
  /// Makes the events in `mask` readable from events(). Call this at most once.
  Result<void> monitor(zmq::context_t& context, int mask);
  Socket& events() { return *events_; }

  /// Returns the next message, or nullopt if there is none. Does not block.
  std::optional<std::vector<Frame>> receive();
  /// Sends all frames or none. Does not block.
  SendStatus send(const std::vector<std::string_view>& frames);

  bool readable() const;
  int descriptor() const;

 private:
  mutable zmq::socket_t socket_;  // Reading an option processes pending commands.
  std::unique_ptr<Socket> events_;
};

struct MonitorEvent {
  int event = 0;       // ZMQ_EVENT_...
  int descriptor = 0;  // The connection that the event concerns.
};

/// Returns the next event of a monitor socket, or nullopt if there is none.
std::optional<MonitorEvent> next_event(Socket& monitor);

/// Sets the size limits, queue lengths and timeouts that both endpoints use.
Result<void> set_common_options(Socket& socket);

/// Combines several sockets into one pollable descriptor.
///
/// ZeroMQ's descriptors are edge-triggered, and any call on a socket can consume the edge. Code
/// that may leave messages unread must therefore call mark_pending().
class SocketPoller {
 public:
  static Result<SocketPoller> create(const std::vector<const Socket*>& sockets);

  int descriptor() const { return epoll_.get(); }
  /// Returns true if another socket has an event or mark_pending() was called. This takes one
  /// system call, whereas ZeroMQ needs two for each empty socket.
  bool has_events_other_than(const Socket& socket) const;
  /// Keeps descriptor() readable until clear_pending() is called.
  void mark_pending();
  void clear_pending();

 private:
  Descriptor epoll_;
  Descriptor pending_;
  bool signalled_ = false;
};

}  // namespace skep::protocol
