// Socket: one ZeroMQ socket, its frames, and the descriptor that shows several of them.
// For the two ends of the transport only.

#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/result.h"
#include "common/spawn.h"
#include "protocol/transport.h"

namespace skep::protocol {

/// A ZeroMQ context of our own: the ZAP handler's address is one a context.
class ZmqContext {
 public:
  ZmqContext();
  ZmqContext(const ZmqContext&) = delete;
  ZmqContext& operator=(const ZmqContext&) = delete;
  ~ZmqContext();
  void* get() const { return context_; }

 private:
  void* context_;
};

/// One frame; the last of a message has what the connection under it says of its sender.
struct Frame {
  std::string bytes;
  std::string user;     // User-Id, as our ZAP handler gave it; empty: none
  std::string key;      // the public key that it was given for
  int descriptor = -1;  // ZMQ_SRCFD
};

enum class SendStatus : std::uint8_t { Sent, NoPeer, QueueFull, Failed };

class Socket {
 public:
  /// `zmq` outlives the socket; `type` is ZMQ_ROUTER and so on.
  Socket(const ZmqContext& zmq, int type);
  Socket(const Socket&) = delete;
  Socket& operator=(const Socket&) = delete;
  ~Socket();

  Result<void> set(int option, int value);
  Result<void> set(int option, std::string_view value);
  Result<int> get_int(int option) const;
  Result<std::string> get_string(int option) const;
  Result<void> bind(const std::string& endpoint);
  Result<void> connect(const std::string& endpoint);
  /// Once: from now on the events of that mask can be read from events().
  Result<void> monitor(const ZmqContext& zmq, int mask);
  Socket& events() { return *events_; }

  /// A whole message without waiting; nothing where none is there.
  std::optional<std::vector<Frame>> receive();
  /// Without waiting; all frames or none.
  SendStatus send(const std::vector<std::string_view>& frames);

  bool readable() const;
  int descriptor() const;

 private:
  void* socket_;
  std::unique_ptr<Socket> events_;
};

struct MonitorEvent {
  int event = 0;       // ZMQ_EVENT_...
  int descriptor = 0;  // whose
};

/// The next event of a monitor; nothing where none is there.
std::optional<MonitorEvent> next_event(Socket& monitor);

/// What both ends of the transport set alike: sizes, queues, redial.
Result<void> set_common_options(Socket& socket);

/// Several sockets behind one descriptor.  A ZeroMQ descriptor shows an arrival
/// once, and any call on the socket may eat the sign; so who leaves something
/// behind calls again(), and the descriptor stays readable until it was read.
class SocketPoller {
 public:
  static Result<SocketPoller> create(const std::vector<const Socket*>& sockets);

  int descriptor() const { return epoll_.get(); }
  /// Another socket than this one shows an arrival, or again() was called.  One system call, where
  /// ZeroMQ makes two for each socket that it finds empty.
  bool has_events_other_than(const Socket& socket) const;
  /// There is, or may be, more to read.
  void mark_pending();
  /// Takes again() back: nothing is left, or it is read now.
  void clear_pending();

 private:
  Descriptor epoll_;
  Descriptor pending_;
  bool signalled_ = false;
};

}  // namespace skep::protocol
