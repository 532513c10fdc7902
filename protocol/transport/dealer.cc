#include <array>

#include "protocol/limits.h"
#include "protocol/transport/socket.h"
#include "protocol/transport/transport.h"

namespace skep::protocol {
namespace {

class ZmqDealer : public Dealer {
 public:
  static Result<std::unique_ptr<Dealer>> dial(const std::string& endpoint, const CurveKeys& keys,
                                              const std::string& coordinator_key);

  int descriptor() const override { return poller_.descriptor(); }
  std::optional<std::string> receive() override;
  Result<void> send(std::string_view bytes) override;
  bool take_new_connection() override;
  bool connected() const override { return connected_; }

 private:
  ZmqDealer()
      : context_(std::make_unique<zmq::context_t>()),
        socket_(*context_, zmq::socket_type::dealer) {}

  Result<void> set_up(const CurveKeys& keys, const std::string& coordinator_key);
  void read_events();

  std::unique_ptr<zmq::context_t> context_;
  Socket socket_;
  SocketPoller poller_;
  bool connected_ = false;
  bool new_connection_ = false;
};

Result<std::unique_ptr<Dealer>> ZmqDealer::dial(const std::string& endpoint, const CurveKeys& keys,
                                                const std::string& coordinator_key) {
  std::unique_ptr<ZmqDealer> dealer(new ZmqDealer);
  RETURN_IF_ERROR(dealer->set_up(keys, coordinator_key));
  RETURN_IF_ERROR(dealer->socket_.connect(endpoint));
  return std::unique_ptr<Dealer>(std::move(dealer));
}

Result<void> ZmqDealer::set_up(const CurveKeys& keys, const std::string& coordinator_key) {
  RETURN_IF_ERROR(set_common_options(socket_));
  // ZMQ_HEARTBEAT_TTL would make the router keep a timer for each peer (see router.cc).
  const std::array<std::pair<int, Duration>, 4> timeouts{{
      {ZMQ_HEARTBEAT_IVL, kPeerHeartbeatInterval},
      {ZMQ_HEARTBEAT_TIMEOUT, kPeerTimeout},
      {ZMQ_HANDSHAKE_IVL, kClientHandshakeTimeout},
      {ZMQ_CONNECT_TIMEOUT, kConnectTimeout},
  }};
  for (const auto& [option, timeout] : timeouts) {
    RETURN_IF_ERROR(socket_.set(option, static_cast<int>(timeout.count())));
  }
  RETURN_IF_ERROR(socket_.set(ZMQ_CURVE_SERVERKEY, coordinator_key));
  RETURN_IF_ERROR(socket_.set(ZMQ_CURVE_PUBLICKEY, keys.public_key));
  RETURN_IF_ERROR(socket_.set(ZMQ_CURVE_SECRETKEY, keys.secret_key.reveal()));
  constexpr int kEvents = ZMQ_EVENT_HANDSHAKE_SUCCEEDED | ZMQ_EVENT_DISCONNECTED;
  RETURN_IF_ERROR(socket_.monitor(*context_, kEvents));
  ASSIGN_OR_RETURN(poller_, SocketPoller::create({&socket_, &socket_.events()}));
  return {};
}

std::optional<std::string> ZmqDealer::receive() {
  read_events();
  while (auto frames = socket_.receive()) {
    if (frames->size() == 1) return std::move(frames->front().bytes);
  }
  poller_.clear_pending();
  if (socket_.events().readable()) poller_.mark_pending();
  return std::nullopt;
}

Result<void> ZmqDealer::send(std::string_view bytes) {
  if (bytes.size() > kMaxMessageSize.count) {
    return Error{Code::Invalid, "message too large: " + std::to_string(bytes.size()) + " bytes"};
  }
  const SendStatus sent = socket_.send({bytes});
  poller_.mark_pending();
  if (sent == SendStatus::Sent) return {};
  return Error{Code::Unavailable, "the coordinator is not connected, or the send queue is full"};
}

bool ZmqDealer::take_new_connection() {
  read_events();
  return std::exchange(new_connection_, false);
}

void ZmqDealer::read_events() {
  for (int handled = 0; handled < kMaxMonitorEventsPerCall; ++handled) {
    const auto event = next_event(socket_.events());
    if (!event) return;
    connected_ = event->event == ZMQ_EVENT_HANDSHAKE_SUCCEEDED;
    new_connection_ = new_connection_ || connected_;
  }
  poller_.mark_pending();
}

}  // namespace

Result<std::unique_ptr<Dealer>> dial(const std::string& endpoint, const CurveKeys& keys,
                                     const std::string& coordinator_key) {
  auto dealer = ZmqDealer::dial(endpoint, keys, coordinator_key);
  if (!dealer) return std::move(dealer).error().within("transport");
  return dealer;
}

}  // namespace skep::protocol
