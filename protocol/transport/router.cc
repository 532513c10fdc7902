#include <sys/socket.h>

#include <array>
#include <unordered_map>

#include "common/check.h"
#include "common/log.h"
#include "protocol/limits.h"
#include "protocol/transport/authenticator.h"
#include "protocol/transport/socket.h"
#include "protocol/transport/transport.h"

namespace skep::protocol {
namespace {

/// ZMQ_ZAP_ENFORCE_DOMAIN. zmq.h lists it as a draft option, but libzmq 4.3.4 supports it.
constexpr int kZapEnforceDomain = 93;
/// Replaces kServerHandshakeTimeout on loopback. An SSH relay connects before it has logged in,
/// which can take long through a jump host, or with a key that must be confirmed.
constexpr int kRelayedHandshakeTimeoutMs = 60'000;

class ZmqRouter : public Router {
 public:
  static Result<std::unique_ptr<Router>> bind(const std::string& endpoint, const CurveKeys& keys);

  int descriptor() const override { return poller_.descriptor(); }
  std::optional<Received> receive() override;
  Result<void> send(const NodeId& to, std::string_view bytes) override;
  void admit(const NodeId& node, std::string_view public_key) override;
  void revoke(const NodeId& node) override;
  std::string endpoint() const override { return endpoint_; }

 private:
  struct Connection {
    NodeId node;
    std::string routing_id;
  };

  explicit ZmqRouter(std::unique_ptr<Authenticator> authenticator,
                     std::unique_ptr<zmq::context_t> context)
      : context_(std::move(context)),
        authenticator_(std::move(authenticator)),
        socket_(*context_, zmq::socket_type::router) {}

  Result<void> set_up(const CurveKeys& keys);
  void forget_disconnected();
  void forget_connection(int descriptor);
  void drop(const Frame& frame);

  std::unique_ptr<zmq::context_t> context_;
  std::unique_ptr<Authenticator> authenticator_;
  Socket socket_;
  SocketPoller poller_;
  std::string endpoint_;
  // The connections that have sent a message, by descriptor.
  std::unordered_map<int, Connection> connections_;
  // For each node, the descriptor on which its latest message arrived.
  std::unordered_map<std::string, int> active_;
};

Result<std::unique_ptr<Router>> ZmqRouter::bind(const std::string& endpoint,
                                                const CurveKeys& keys) {
  auto context = std::make_unique<zmq::context_t>();
  ASSIGN_OR_RETURN(auto authenticator, Authenticator::open(*context));
  std::unique_ptr<ZmqRouter> router(new ZmqRouter(std::move(authenticator), std::move(context)));
  RETURN_IF_ERROR(router->set_up(keys));
  if (endpoint.starts_with("tcp://127.")) {
    RETURN_IF_ERROR(router->socket_.set(ZMQ_HANDSHAKE_IVL, kRelayedHandshakeTimeoutMs));
  }
  RETURN_IF_ERROR(router->socket_.bind(endpoint));
  ASSIGN_OR_RETURN(router->endpoint_, router->socket_.get_string(ZMQ_LAST_ENDPOINT));
  return std::unique_ptr<Router>(std::move(router));
}

Result<void> ZmqRouter::set_up(const CurveKeys& keys) {
  RETURN_IF_ERROR(set_common_options(socket_));
  // Use TCP keepalive to detect dead peers. ZeroMQ's heartbeats keep a timer for each peer and scan
  // all of them for every message, which dominated the CPU time with 3,000 agents.
  constexpr auto kIntervalSeconds = static_cast<int>(kPeerHeartbeatInterval.count() / 1'000);
  constexpr auto kTimeoutMs = static_cast<int>(kPeerTimeout.count());
  const std::array<std::pair<int, int>, 8> options{{
      {ZMQ_TCP_KEEPALIVE, 1},
      {ZMQ_TCP_KEEPALIVE_IDLE, kIntervalSeconds},
      {ZMQ_TCP_KEEPALIVE_INTVL, kIntervalSeconds},
      {ZMQ_TCP_KEEPALIVE_CNT, kTimeoutMs / 1'000 / kIntervalSeconds},
      {ZMQ_TCP_MAXRT, kTimeoutMs},
      {ZMQ_CURVE_SERVER, 1},
      {ZMQ_ROUTER_MANDATORY, 1},
      {ZMQ_BACKLOG, kListenBacklog},
  }};
  for (const auto& [option, value] : options) {
    RETURN_IF_ERROR(socket_.set(option, value));
  }
  RETURN_IF_ERROR(socket_.set(ZMQ_CURVE_SECRETKEY, keys.secret_key.reveal()));
  RETURN_IF_ERROR(socket_.set(ZMQ_ZAP_DOMAIN, std::string_view("skep")));
  RETURN_IF_ERROR(socket_.set(kZapEnforceDomain, 1));
  const auto enforced = socket_.get_int(kZapEnforceDomain);
  if (!enforced || *enforced != 1) {
    return Error{Code::Refused, "libzmq does not enforce the ZAP domain and could accept any key"};
  }
  RETURN_IF_ERROR(socket_.monitor(*context_, ZMQ_EVENT_DISCONNECTED));
  ASSIGN_OR_RETURN(poller_,
                   SocketPoller::create({&authenticator_->socket(), &socket_, &socket_.events()}));
  return {};
}

std::optional<Received> ZmqRouter::receive() {
  // The authenticator and the monitor are always drained or marked pending, so they are empty
  // unless the poller reports an event.
  if (poller_.has_events_other_than(socket_)) {
    poller_.clear_pending();
    authenticator_->handle_requests();
    forget_disconnected();
  }
  for (int dropped = 0; dropped < kMaxDropsPerCall; ++dropped) {
    auto frames = socket_.receive();
    if (!frames) return std::nullopt;
    Frame& last = frames->back();
    const auto node = authenticator_->identify(last.user, last.key);
    const std::string& routing_id = frames->front().bytes;
    // Routing ids that ZeroMQ generates start with a zero byte, which a peer cannot choose.
    const bool generated_id = !routing_id.empty() && routing_id.front() == '\0';
    if (!node || !generated_id || frames->size() != 2) {
      drop(last);
      continue;
    }
    connections_[last.descriptor] = {.node = *node, .routing_id = routing_id};
    active_[node->value] = last.descriptor;
    return Received{.from = *node, .bytes = std::move(last.bytes)};
  }
  poller_.mark_pending();
  return std::nullopt;
}

Result<void> ZmqRouter::send(const NodeId& to, std::string_view bytes) {
  if (bytes.size() > kMaxMessageSize.count) {
    return Error{Code::Invalid, "message too large: " + std::to_string(bytes.size()) + " bytes"};
  }
  forget_disconnected();
  const auto active = active_.find(to.value);
  if (active == active_.end()) return Error{Code::Unavailable, to.value + " is not connected"};
  const int descriptor = active->second;
  const SendStatus sent = socket_.send({connections_.at(descriptor).routing_id, bytes});
  if (sent == SendStatus::NoPeer) forget_connection(descriptor);
  poller_.mark_pending();
  if (sent == SendStatus::Sent) return {};
  if (sent == SendStatus::QueueFull)
    return Error{Code::Unavailable, to.value + " has a full send queue"};
  return Error{Code::Unavailable, to.value + " has disconnected"};
}

void ZmqRouter::admit(const NodeId& node, std::string_view public_key) {
  if (authenticator_->identify(node.value, std::string(public_key))) return;
  revoke(node);
  authenticator_->admit(node, public_key);
}

void ZmqRouter::revoke(const NodeId& node) {
  authenticator_->revoke(node);
  forget_disconnected();
  for (auto connection = connections_.begin(); connection != connections_.end();) {
    if (connection->second.node != node) {
      ++connection;
      continue;
    }
    ::shutdown(connection->first, SHUT_RDWR);
    connection = connections_.erase(connection);
  }
  active_.erase(node.value);
  poller_.mark_pending();
}

/// Call this before using a stored descriptor, whose number may otherwise have been reused.
void ZmqRouter::forget_disconnected() {
  for (int handled = 0; handled < kMaxMonitorEventsPerCall; ++handled) {
    const auto event = next_event(socket_.events());
    if (!event) return;
    forget_connection(event->descriptor);
  }
  poller_.mark_pending();
}

void ZmqRouter::forget_connection(int descriptor) {
  const auto connection = connections_.find(descriptor);
  if (connection == connections_.end()) return;
  const auto active = active_.find(connection->second.node.value);
  if (active != active_.end() && active->second == descriptor) active_.erase(active);
  connections_.erase(connection);
}

void ZmqRouter::drop(const Frame& frame) {
  log::warn("frame_dropped", {{"user", frame.user}, {"bytes", frame.bytes.size()}});
  if (frame.descriptor >= 0) ::shutdown(frame.descriptor, SHUT_RDWR);
}

}  // namespace

Result<std::unique_ptr<Router>> bind_router(const std::string& endpoint, const CurveKeys& keys) {
  auto router = ZmqRouter::bind(endpoint, keys);
  if (!router) return std::move(router).error().within("transport");
  return router;
}

}  // namespace skep::protocol
