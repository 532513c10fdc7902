#include "protocol/transport/socket.h"

#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>

#include "common/check.h"
#include "protocol/limits.h"

namespace skep::protocol {
namespace {

/// By default, `error` is that of the last call of libzmq.
Error zmq_error(const std::string& what, const zmq::error_t& error = {}) {
  return {Code::Unavailable, what + ": " + error.what()};
}

/// Returns a property of the connection that `message` arrived on, or "" where gets() would throw.
std::string property(const zmq::message_t& message, const char* name) {
  const char* value = zmq_msg_gets(message.handle(), name);
  return value == nullptr ? "" : value;
}

}  // namespace

Socket::~Socket() {
  // Stop the monitor before closing its reader. Otherwise libzmq blocks on an undeliverable event
  // until the context terminates, and then leaks it.
  if (events_) zmq_socket_monitor(socket_.handle(), nullptr, 0);
}

Result<void> Socket::set(int option, int value) {
  if (zmq_setsockopt(socket_.handle(), option, &value, sizeof value) == 0) return {};
  return zmq_error("socket option " + std::to_string(option));
}

Result<void> Socket::set(int option, std::string_view value) {
  if (zmq_setsockopt(socket_.handle(), option, value.data(), value.size()) == 0) return {};
  return zmq_error("socket option " + std::to_string(option));
}

Result<int> Socket::get_int(int option) const {
  int value = 0;
  std::size_t size = sizeof value;
  if (zmq_getsockopt(socket_.handle(), option, &value, &size) == 0) return value;
  return zmq_error("socket option " + std::to_string(option));
}

Result<std::string> Socket::get_string(int option) const {
  std::array<char, 256> value{};
  std::size_t size = value.size();
  if (zmq_getsockopt(socket_.handle(), option, value.data(), &size) == 0)
    return std::string(value.data());
  return zmq_error("socket option " + std::to_string(option));
}

Result<void> Socket::bind(const std::string& endpoint) try {
  socket_.bind(endpoint);
  return {};
} catch (const zmq::error_t& error) {
  return zmq_error("listen on " + endpoint, error);
}

Result<void> Socket::connect(const std::string& endpoint) try {
  socket_.connect(endpoint);
  return {};
} catch (const zmq::error_t& error) {
  return zmq_error("connect to " + endpoint, error);
}

Result<void> Socket::monitor(zmq::context_t& context, int mask) {
  constexpr const char* kAddress = "inproc://events";
  if (zmq_socket_monitor(socket_.handle(), kAddress, mask) != 0) return zmq_error("monitor");
  events_ = std::make_unique<Socket>(context, zmq::socket_type::pair);
  // Unlimited, because a full event queue would block ZeroMQ's I/O thread.
  RETURN_IF_ERROR(events_->set(ZMQ_RCVHWM, 0));
  RETURN_IF_ERROR(events_->set(ZMQ_LINGER, 0));
  return events_->connect(kAddress);
}

std::optional<std::vector<Frame>> Socket::receive() try {
  std::vector<Frame> frames;
  while (true) {
    zmq::message_t message;
    if (!socket_.recv(message, zmq::recv_flags::dontwait)) return std::nullopt;
    Frame& frame = frames.emplace_back(Frame{.bytes = message.to_string()});
    if (message.more()) continue;
    frame.user = property(message, "User-Id");
    frame.key = property(message, "X-Key");
    frame.descriptor = zmq_msg_get(message.handle(), ZMQ_SRCFD);
    return frames;
  }
} catch (const zmq::error_t&) {
  return std::nullopt;
}

SendStatus Socket::send(const std::vector<std::string_view>& frames) try {
  for (std::size_t i = 0; i < frames.size(); ++i) {
    const auto more = i + 1 < frames.size() ? zmq::send_flags::sndmore : zmq::send_flags::none;
    if (!socket_.send(zmq::buffer(frames[i]), zmq::send_flags::dontwait | more))
      return SendStatus::QueueFull;
  }
  return SendStatus::Sent;
} catch (const zmq::error_t& error) {
  return error.num() == EHOSTUNREACH ? SendStatus::NoPeer : SendStatus::Failed;
}

bool Socket::readable() const {
  const auto events = get_int(ZMQ_EVENTS);
  return events && (*events & ZMQ_POLLIN) != 0;
}

int Socket::descriptor() const {
  const auto found = get_int(ZMQ_FD);
  CHECK(found.has_value(), "cannot read ZMQ_FD");
  return *found;
}

std::optional<MonitorEvent> next_event(Socket& monitor) {
  const auto frames = monitor.receive();
  if (!frames) return std::nullopt;
  // zmq_socket_monitor(3): a frame of event (16 bits) and value (32 bits), then the address.
  std::uint16_t event = 0;
  std::int32_t value = 0;
  const std::string& head = frames->front().bytes;
  CHECK(head.size() >= sizeof event + sizeof value, "truncated monitor event");
  std::memcpy(&event, head.data(), sizeof event);
  std::memcpy(&value, head.data() + sizeof event, sizeof value);
  return MonitorEvent{.event = event, .descriptor = value};
}

Result<void> set_common_options(Socket& socket) {
  struct Setting {
    int option;
    std::int64_t value;
  };
  const std::array settings{
      Setting{ZMQ_HANDSHAKE_IVL, kServerHandshakeTimeout.count()},
      Setting{ZMQ_SNDHWM, kMaxQueuedMessages},
      Setting{ZMQ_RCVHWM, kMaxQueuedMessages},
      Setting{ZMQ_LINGER, kLingerTimeout.count()},
      Setting{ZMQ_RECONNECT_IVL, kInitialReconnectDelay.count()},
      Setting{ZMQ_RECONNECT_IVL_MAX, kMaxReconnectDelay.count()},
      Setting{ZMQ_IMMEDIATE, 1},
  };
  for (const Setting& setting : settings) {
    RETURN_IF_ERROR(socket.set(setting.option, static_cast<int>(setting.value)));
  }
  // This option takes a 64-bit value.
  const auto max_size = static_cast<std::int64_t>(kMaxMessageSize.count + kCurveOverhead.count);
  return socket.set(ZMQ_MAXMSGSIZE,
                    std::string_view(reinterpret_cast<const char*>(&max_size), sizeof max_size));
}

Result<SocketPoller> SocketPoller::create(const std::vector<const Socket*>& sockets) {
  SocketPoller poller;
  poller.epoll_ = Descriptor(::epoll_create1(EPOLL_CLOEXEC));
  poller.pending_ = Descriptor(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK));
  std::vector<int> all{poller.pending_.get()};
  for (const Socket* socket : sockets) all.push_back(socket->descriptor());
  for (const int descriptor : all) {
    epoll_event event{.events = EPOLLIN, .data = {.fd = descriptor}};
    if (::epoll_ctl(poller.epoll_.get(), EPOLL_CTL_ADD, descriptor, &event) != 0) {
      return Error{Code::Unavailable, std::string("epoll: ") + std::strerror(errno)};
    }
  }
  // Messages that arrived before now will not trigger another edge.
  poller.mark_pending();
  return poller;
}

bool SocketPoller::has_events_other_than(const Socket& socket) const {
  std::array<epoll_event, 2> events{};
  const int count = ::epoll_wait(epoll_.get(), events.data(), events.size(), 0);
  return count == 1 ? events[0].data.fd != socket.descriptor() : count != 0;
}

void SocketPoller::mark_pending() {
  if (std::exchange(signalled_, true)) return;
  constexpr std::uint64_t kOne = 1;
  [[maybe_unused]] const ssize_t written = ::write(pending_.get(), &kOne, sizeof kOne);
}

void SocketPoller::clear_pending() {
  if (!std::exchange(signalled_, false)) return;
  std::uint64_t count = 0;
  [[maybe_unused]] const ssize_t bytes_read = ::read(pending_.get(), &count, sizeof count);
}

}  // namespace skep::protocol
