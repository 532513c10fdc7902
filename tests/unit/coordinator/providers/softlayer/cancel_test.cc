// A guest must be recorded as cancelled only after SoftLayer has accepted the cancellation.

#include "coordinator/providers/softlayer/cancel.h"

#include <gtest/gtest.h>

#include <array>

#include "common/random.h"

namespace skep::coordinator::softlayer {
namespace cancel_test {

/// Simulates the newly ordered guest 7. It is invisible for the first `hidden` polls, and is billed
/// and can be cancelled from the third poll on.
class NewGuestClient : public HttpClient {
 public:
  explicit NewGuestClient(int hidden) : hidden_(hidden) {}

  HttpReply send(const Request& request, const Login&) override {
    const bool is_known = polls_ > 2;
    if (request.path.find("deleteObject") != std::string::npos) {
      if (!is_known) {
        return reply(500, R"({"error": "Cannot find the billing item for this virtual server.",
                             "code": "SoftLayer_Exception_Public"})");
      }
      cancelled = true;
      return reply(200, "true");
    }
    if (cancelled || ++polls_ <= hidden_) {
      return reply(404, R"({"error": "Unable to find object with id of '7'.",
                           "code": "SoftLayer_Exception_ObjectNotFound"})");
    }
    const std::string name = R"({"id": 7, "hostname": "sw1", "domain": "example.com")";
    return reply(200, name + (polls_ > 2 ? R"(, "billingItem": {"id": 8}})" : "}"));
  }

  bool cancelled = false;

 private:
  static HttpReply reply(int status, std::string body) {
    return {.delivery = Delivery::Answered, .status = status, .body = std::move(body)};
  }

  const int hidden_;
  int polls_ = 0;
};

/// Cancels guest 7, whose purchase began at `ordered`, and checks that SoftLayer accepted it.
void expect_cancelled(int hidden, Utc ordered) {
  Config config;
  config.cluster = "vega";
  softlayer_config(config).domain = "example.com";
  const auto ledger = make_memory_ledger();
  OrderJournal journal(*ledger);
  const NodeId node("sw1");
  ASSERT_TRUE(journal.begin_purchase(node, Nonce(std::string(32, 'a')), ordered));
  ASSERT_TRUE(journal.record_bought(*journal.current_purchase(node), 7));
  NewGuestClient client(hidden);
  const SystemClock clock;
  SeededRandom random(1);
  const Dependencies deps{.clock = clock, .random = random, .sleep = [](Duration) {}};
  ApiClient service(client, deps, []() -> Result<Credentials> {
    return Credentials{.user = "skep", .key = Secret("key")};
  });
  Canceller cancel(config, journal, service, deps);

  const auto targets = cancel.find_guests(std::array{node});
  ASSERT_TRUE(targets);
  ASSERT_EQ(targets->size(), 1U);
  const auto result = cancel.cancel(targets->front());

  EXPECT_TRUE(result) << result.error().message;
  EXPECT_TRUE(client.cancelled);
  EXPECT_TRUE(journal.cancelled().contains(7));
}

TEST(CancelTest, WaitsUntilNewGuestIsBilled) {
  expect_cancelled(0, Utc{});
}

TEST(CancelTest, WaitsUntilNewGuestIsVisible) {
  expect_cancelled(2, SystemClock().now().utc);
}

}  // namespace cancel_test
}  // namespace skep::coordinator::softlayer
