// Tests both endpoints on real sockets. Expected events are polled for with a long timeout. To show
// that something does not happen, a test waits for a later message or for a short timeout.

#include "protocol/transport/transport.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <zmq.h>

#include <functional>

#include "common/spawn.h"
#include "protocol/limits.h"

namespace skep::protocol {
namespace transport_test {

constexpr int kTimeoutMs = 10'000;
/// Much longer than a handshake on the loopback interface.
constexpr int kNegativeTimeoutMs = 400;

std::int64_t now_ms() {
  timespec now{};
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1'000'000;
}

/// An abstract address, which leaves no file. It is longer than 33 bytes, so that ZeroMQ allocates
/// monitor events that contain it on the heap.
std::string unix_endpoint() {
  return "ipc://@skep-transport-test-of-process-" + std::to_string(::getpid());
}

/// Connects to an abstract address without sending anything.
Descriptor plain_connection(const std::string& endpoint) {
  const std::string name = endpoint.substr(endpoint.find('@') + 1);
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  name.copy(&address.sun_path[1], sizeof address.sun_path - 1);
  Descriptor peer(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + name.size());
  EXPECT_EQ(::connect(peer.get(), reinterpret_cast<const sockaddr*>(&address), size), 0);
  return peer;
}

class TransportTest : public testing::Test {
 protected:
  CurveKeys coordinator = generate_curve_keys();
  CurveKeys sw1 = generate_curve_keys();
  CurveKeys sw2 = generate_curve_keys();
  std::unique_ptr<Router> router;
  std::vector<Received> router_inbox;
  std::vector<std::pair<Dealer*, std::string>> dealer_inbox;
  std::vector<Dealer*> dealers;

  void SetUp() override { bind("tcp://127.0.0.1:*"); }

  void bind(const std::string& endpoint) {
    auto bound = bind_router(endpoint, coordinator);
    ASSERT_TRUE(bound) << bound.error().message;
    router = *std::move(bound);
  }

  std::unique_ptr<Dealer> dial_with(const CurveKeys& keys) {
    auto dealer = dial(router->endpoint(), keys, coordinator.public_key);
    EXPECT_TRUE(dealer);
    dealers.push_back(dealer->get());
    return *std::move(dealer);
  }

  void drain() {
    while (router && router_inbox.size() < 100'000) {
      auto item = router->receive();
      if (!item) break;
      router_inbox.push_back(std::move(*item));
    }
    for (Dealer* dealer : dealers) {
      while (auto item = dealer->receive()) dealer_inbox.emplace_back(dealer, std::move(*item));
    }
  }

  /// Receives messages, waking only on the descriptors, until `done` is true or the timeout
  /// expires.
  bool poll_until(const std::function<bool()>& done, int timeout_ms = kTimeoutMs) {
    const std::int64_t end = now_ms() + timeout_ms;
    while (true) {
      drain();
      if (done()) return true;
      const std::int64_t left = end - now_ms();
      if (left <= 0) return false;
      std::vector<pollfd> all;
      if (router) all.push_back({.fd = router->descriptor(), .events = POLLIN});
      for (const Dealer* dealer : dealers) {
        all.push_back({.fd = dealer->descriptor(), .events = POLLIN});
      }
      ::poll(all.data(), all.size(), static_cast<int>(left));
    }
  }

  bool connects(Dealer& dealer, int timeout_ms = kTimeoutMs) {
    return poll_until([&] { return dealer.connected(); }, timeout_ms);
  }

  bool delivers(Dealer& dealer, const std::string& message) {
    const std::size_t before = router_inbox.size();
    EXPECT_TRUE(dealer.send(message));
    return poll_until(
        [&] { return router_inbox.size() > before && router_inbox.back().bytes == message; });
  }
};

/// A misbehaving peer that chooses its own routing id.
class RawDealer {
 public:
  RawDealer(const std::string& endpoint, const CurveKeys& keys, const std::string& server,
            const std::string& routing_id) {
    constexpr int kZero = 0;
    zmq_setsockopt(socket_, ZMQ_LINGER, &kZero, sizeof kZero);
    zmq_setsockopt(socket_, ZMQ_CURVE_SERVERKEY, server.c_str(), server.size());
    zmq_setsockopt(socket_, ZMQ_CURVE_PUBLICKEY, keys.public_key.c_str(), keys.public_key.size());
    const std::string& secret = keys.secret_key.reveal();
    zmq_setsockopt(socket_, ZMQ_CURVE_SECRETKEY, secret.c_str(), secret.size());
    zmq_setsockopt(socket_, ZMQ_ROUTING_ID, routing_id.c_str(), routing_id.size());
    zmq_connect(socket_, endpoint.c_str());
  }
  RawDealer(const RawDealer&) = delete;
  RawDealer& operator=(const RawDealer&) = delete;
  ~RawDealer() {
    zmq_close(socket_);
    zmq_ctx_term(context_);
  }
  bool send(const std::string& bytes) {
    return zmq_send(socket_, bytes.data(), bytes.size(), ZMQ_DONTWAIT) >= 0;
  }
  bool receives() {
    char byte = 0;
    return zmq_recv(socket_, &byte, 1, ZMQ_DONTWAIT) >= 0;
  }

 private:
  void* context_ = zmq_ctx_new();
  void* socket_ = zmq_socket(context_, ZMQ_DEALER);
};

TEST_F(TransportTest, CarriesMessagesBothWays) {
  router->admit(NodeId("sw1"), sw1.public_key);
  auto dealer = dial_with(sw1);
  ASSERT_TRUE(connects(*dealer));
  EXPECT_TRUE(dealer->take_new_connection());
  EXPECT_FALSE(dealer->take_new_connection());

  ASSERT_TRUE(delivers(*dealer, "hello"));
  EXPECT_EQ(router_inbox.back().from, NodeId("sw1"));

  ASSERT_TRUE(router->send(NodeId("sw1"), "spec"));
  ASSERT_TRUE(poll_until([&] { return !dealer_inbox.empty(); }));
  EXPECT_EQ(dealer_inbox.back().second, "spec");
}

TEST_F(TransportTest, WorksOverAUnixSocket) {
  bind(unix_endpoint());
  router->admit(NodeId("sw1"), sw1.public_key);
  auto dealer = dial_with(sw1);
  ASSERT_TRUE(connects(*dealer));
  EXPECT_TRUE(delivers(*dealer, "hello"));
}

// An undelivered monitor event is a leak, which only LeakSanitizer detects.
TEST_F(TransportTest, DoesNotLeakWhenDestroyedWhilePeersDisconnect) {
  for (int round = 0; round < 200; ++round) {
    bind(unix_endpoint());
    std::vector<Descriptor> peers(20);
    for (Descriptor& peer : peers) peer = plain_connection(router->endpoint());
    peers.clear();
    router.reset();
  }
}

TEST_F(TransportTest, LosesNoWakeupsUnderLoad) {
  router->admit(NodeId("sw1"), sw1.public_key);
  auto dealer = dial_with(sw1);
  ASSERT_TRUE(connects(*dealer));
  ASSERT_TRUE(delivers(*dealer, "hello"));
  for (int round = 0; round < 500; ++round) {
    // A send can consume the edge of an incoming message. The descriptor must stay readable.
    ASSERT_TRUE(dealer->send("up"));
    ASSERT_TRUE(router->send(NodeId("sw1"), "down"));
  }
  EXPECT_TRUE(poll_until([&] { return router_inbox.size() >= 501 && dealer_inbox.size() >= 500; }));
}

TEST_F(TransportTest, RejectsAnUnknownKey) {
  router->admit(NodeId("sw1"), sw1.public_key);
  auto stranger = dial_with(sw2);
  EXPECT_FALSE(connects(*stranger, kNegativeTimeoutMs));
  EXPECT_FALSE(stranger->send("hello"));

  auto known = dial_with(sw1);
  ASSERT_TRUE(connects(*known));
  ASSERT_TRUE(delivers(*known, "hello"));
  EXPECT_EQ(router_inbox.size(), 1U);
  EXPECT_FALSE(stranger->connected());
}

TEST_F(TransportTest, AcceptsAKeyThatIsAdmittedWhileThePeerRetries) {
  auto dealer = dial_with(sw1);
  EXPECT_FALSE(connects(*dealer, kNegativeTimeoutMs));
  router->admit(NodeId("sw1"), sw1.public_key);
  ASSERT_TRUE(connects(*dealer));
  EXPECT_TRUE(delivers(*dealer, "hello"));
}

TEST_F(TransportTest, RejectsACoordinatorWithTheWrongKey) {
  router->admit(NodeId("sw1"), sw1.public_key);
  auto dealer = dial(router->endpoint(), sw1, sw2.public_key);
  ASSERT_TRUE(dealer);
  dealers.push_back(dealer->get());
  EXPECT_FALSE(connects(**dealer, kNegativeTimeoutMs));
  EXPECT_FALSE((*dealer)->send("hello"));
}

TEST_F(TransportTest, DropsAPeerThatChoosesItsRoutingId) {
  router->admit(NodeId("sw1"), sw1.public_key);
  router->admit(NodeId("sw2"), sw2.public_key);
  RawDealer impostor(router->endpoint(), sw2, coordinator.public_key, "sw1");
  ASSERT_FALSE(poll_until([&] { return !router_inbox.empty() || !impostor.send("I am sw1"); },
                          kNegativeTimeoutMs));
  EXPECT_TRUE(router_inbox.empty());

  auto dealer = dial_with(sw1);
  ASSERT_TRUE(connects(*dealer));
  ASSERT_TRUE(delivers(*dealer, "hello"));
  ASSERT_TRUE(router->send(NodeId("sw1"), "spec"));
  ASSERT_TRUE(poll_until([&] { return !dealer_inbox.empty(); }));
  EXPECT_FALSE(impostor.receives());
  EXPECT_FALSE(router->send(NodeId("sw2"), "spec"));
}

TEST_F(TransportTest, IdentifiesTheSenderByItsKey) {
  router->admit(NodeId("sw1"), sw1.public_key);
  router->admit(NodeId("sw2"), sw2.public_key);
  auto dealer = dial_with(sw2);
  ASSERT_TRUE(connects(*dealer));
  ASSERT_TRUE(delivers(*dealer, "I am sw1"));
  EXPECT_EQ(router_inbox.back().from, NodeId("sw2"));
  EXPECT_FALSE(router->send(NodeId("sw1"), "spec"));
}

TEST_F(TransportTest, RevocationClosesALiveConnection) {
  router->admit(NodeId("sw1"), sw1.public_key);
  router->admit(NodeId("sw2"), sw2.public_key);
  auto revoked = dial_with(sw1);
  auto other = dial_with(sw2);
  ASSERT_TRUE(connects(*revoked));
  ASSERT_TRUE(connects(*other));
  ASSERT_TRUE(delivers(*revoked, "hello"));
  ASSERT_TRUE(delivers(*other, "hello"));
  // This message is in flight when the key is revoked.
  ASSERT_TRUE(revoked->send("in flight"));

  router->revoke(NodeId("sw1"));

  EXPECT_FALSE(router->send(NodeId("sw1"), "spec"));
  ASSERT_TRUE(poll_until([&] { return !revoked->connected(); }));
  ASSERT_TRUE(delivers(*other, "still here"));
  for (const Received& each : router_inbox) EXPECT_NE(each.bytes, "in flight");
  EXPECT_FALSE(connects(*revoked, kNegativeTimeoutMs));
}

TEST_F(TransportTest, AdmittingANewKeyRevokesTheOldOne) {
  router->admit(NodeId("sw1"), sw1.public_key);
  auto former = dial_with(sw1);
  ASSERT_TRUE(connects(*former));
  ASSERT_TRUE(delivers(*former, "hello"));

  router->admit(NodeId("sw1"), sw2.public_key);
  auto latter = dial_with(sw2);
  ASSERT_TRUE(connects(*latter));
  ASSERT_TRUE(delivers(*latter, "hello again"));
  EXPECT_EQ(router_inbox.back().from, NodeId("sw1"));
  EXPECT_TRUE(poll_until([&] { return !former->connected(); }));
}

TEST_F(TransportTest, DropsARevokedPeerOnItsFirstMessage) {
  router->admit(NodeId("sw1"), sw1.public_key);
  auto silent = dial_with(sw1);
  ASSERT_TRUE(connects(*silent));
  router->revoke(NodeId("sw1"));
  ASSERT_TRUE(silent->send("hello"));
  ASSERT_TRUE(poll_until([&] { return !silent->connected(); }));
  EXPECT_TRUE(router_inbox.empty());
}

TEST_F(TransportTest, AuthenticatesAPeerThatWasConnectingBeforeTheBind) {
  const std::string endpoint = router->endpoint();
  router.reset();
  auto early = dial(endpoint, sw2, coordinator.public_key);
  ASSERT_TRUE(early);
  dealers.push_back(early->get());
  EXPECT_FALSE(connects(**early, kNegativeTimeoutMs));

  bind(endpoint);
  router->admit(NodeId("sw1"), sw1.public_key);
  auto known = dial_with(sw1);
  ASSERT_TRUE(connects(*known));
  ASSERT_TRUE(delivers(*known, "hello"));
  EXPECT_FALSE(connects(**early, kNegativeTimeoutMs));
  EXPECT_EQ(router_inbox.size(), 1U);
}

// Without this option, libzmq accepts any key when there is no ZAP handler.
TEST_F(TransportTest, EnforcedZapDomainRejectsAllPeersWithoutAHandler) {
  void* context = zmq_ctx_new();
  void* server = zmq_socket(context, ZMQ_ROUTER);
  constexpr int kOne = 1;
  constexpr int kZero = 0;
  constexpr int kEnforce = 93;
  zmq_setsockopt(server, ZMQ_LINGER, &kZero, sizeof kZero);
  zmq_setsockopt(server, ZMQ_CURVE_SERVER, &kOne, sizeof kOne);
  const std::string& secret = coordinator.secret_key.reveal();
  zmq_setsockopt(server, ZMQ_CURVE_SECRETKEY, secret.c_str(), secret.size());
  zmq_setsockopt(server, ZMQ_ZAP_DOMAIN, "skep", 4);
  ASSERT_EQ(zmq_setsockopt(server, kEnforce, &kOne, sizeof kOne), 0);
  ASSERT_EQ(zmq_bind(server, "tcp://127.0.0.1:*"), 0);
  char endpoint[256];
  std::size_t size = sizeof endpoint;
  zmq_getsockopt(server, ZMQ_LAST_ENDPOINT, endpoint, &size);
  {
    auto dealer = dial(endpoint, sw1, coordinator.public_key);
    ASSERT_TRUE(dealer);
    dealers.push_back(dealer->get());
    EXPECT_FALSE(connects(**dealer, kNegativeTimeoutMs));
    EXPECT_FALSE((*dealer)->send("hello"));
    dealers.clear();
  }
  zmq_close(server);
  zmq_ctx_term(context);
}

TEST_F(TransportTest, DropsOversizedMessagesButAllowsReconnection) {
  router->admit(NodeId("sw1"), sw1.public_key);
  RawDealer oversized(router->endpoint(), sw1, coordinator.public_key, "");
  const std::string too_long(2 * kMaxMessageSize.count, 'x');
  poll_until([&] { return oversized.send(too_long); }, kNegativeTimeoutMs);
  auto dealer = dial_with(sw1);
  ASSERT_TRUE(connects(*dealer));
  ASSERT_TRUE(delivers(*dealer, std::string(kMaxMessageSize.count, 'x')));
  EXPECT_EQ(router_inbox.size(), 1U);

  const auto sent = dealer->send(std::string(kMaxMessageSize.count + 1, 'x'));
  ASSERT_FALSE(sent);
  EXPECT_EQ(sent.error().code, Code::Invalid);
  EXPECT_FALSE(router->send(NodeId("sw1"), std::string(kMaxMessageSize.count + 1, 'x')));
}

TEST_F(TransportTest, ReconnectsAfterACoordinatorRestart) {
  router->admit(NodeId("sw1"), sw1.public_key);
  auto dealer = dial_with(sw1);
  ASSERT_TRUE(connects(*dealer));
  ASSERT_TRUE(delivers(*dealer, "hello"));
  ASSERT_TRUE(dealer->take_new_connection());
  const std::string endpoint = router->endpoint();

  router.reset();
  ASSERT_TRUE(poll_until([&] { return !dealer->connected(); }));
  // The monitor can report the disconnection shortly before sends start to fail.
  EXPECT_TRUE(poll_until([&] { return !dealer->send("undeliverable"); }));

  bind(endpoint);
  router->admit(NodeId("sw1"), sw1.public_key);
  ASSERT_TRUE(connects(*dealer));
  EXPECT_TRUE(dealer->take_new_connection());
  EXPECT_FALSE(router->send(NodeId("sw1"), "spec")) << "sw1 has not sent a message yet";
  ASSERT_TRUE(delivers(*dealer, "hello again"));
  EXPECT_TRUE(router->send(NodeId("sw1"), "spec"));
}

TEST_F(TransportTest, ReportsAnAddressInUse) {
  const auto second = bind_router(router->endpoint(), coordinator);
  ASSERT_FALSE(second);
  EXPECT_THAT(second.error().message, testing::HasSubstr("listen on tcp://127.0.0.1:"));
}

}  // namespace transport_test
}  // namespace skep::protocol
