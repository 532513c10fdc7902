// A guest counts as cancelled when the service has heard it, and not before.

#include "coordinator/providers/softlayer/cancel.h"

#include <gtest/gtest.h>

#include <array>

#include "common/random.h"

namespace skep::coordinator::softlayer {
namespace cancel_test {

/// Guest 7, ordered a moment ago: billed, and to be cancelled, from the third look on.  `hidden`:
/// looks that do not find it yet.
class NewGuest : public Door {
 public:
  explicit NewGuest(int hidden) : hidden_(hidden) {}

  Reply exchange(const Request& request, const Login&) override {
    const bool is_known = looks_ > 2;
    if (request.path.find("deleteObject") != std::string::npos) {
      if (!is_known) {
        return says(500, R"({"error": "Cannot find the billing item for this virtual server.",
                             "code": "SoftLayer_Exception_Public"})");
      }
      cancelled = true;
      return says(200, "true");
    }
    if (cancelled || ++looks_ <= hidden_) {
      return says(404, R"({"error": "Unable to find object with id of '7'.",
                           "code": "SoftLayer_Exception_ObjectNotFound"})");
    }
    const std::string name = R"({"id": 7, "hostname": "sw1", "domain": "example.com")";
    return says(200, name + (looks_ > 2 ? R"(, "billingItem": {"id": 8}})" : "}"));
  }

  bool cancelled = false;

 private:
  static Reply says(int status, std::string body) {
    return {.reached = Reached::Answered, .status = status, .body = std::move(body)};
  }

  const int hidden_;
  int looks_ = 0;
};

/// Ends guest 7, which the book knows since `ordered`.
void expect_cancelled(int hidden, Utc ordered) {
  Config config;
  config.cluster = "vega";
  config.softlayer.domain = "example.com";
  const auto ledger = make_memory_ledger();
  Book book(*ledger);
  const NodeId node("sw1");
  ASSERT_TRUE(book.begin(node, Nonce(std::string(32, 'a')), ordered));
  ASSERT_TRUE(book.bought(*book.standing(node), 7));
  NewGuest door(hidden);
  const SystemClock clock;
  SeededRandom random(1);
  const World world{.clock = clock, .random = random, .pause = [](Duration) {}};
  Service service(door, world, []() -> Result<Credentials> {
    return Credentials{.user = "skep", .key = Secret("key")};
  });
  Cancel cancel(config, *ledger, service, world);

  const auto doomed = cancel.of_nodes(std::array{node});
  ASSERT_TRUE(doomed);
  ASSERT_EQ(doomed->size(), 1U);
  const auto ended = cancel.end(doomed->front());

  EXPECT_TRUE(ended) << ended.error().message;
  EXPECT_TRUE(door.cancelled);
  EXPECT_TRUE(book.cancelled().contains(7));
}

TEST(CancelTest, AGuestTooNewToBeBilledIsNotTakenForACancelledOne) {
  expect_cancelled(0, Utc{});
}

TEST(CancelTest, AGuestTooNewToBeKnownIsNotForgottenAndBilledOn) {
  expect_cancelled(2, SystemClock().now().utc);
}

}  // namespace cancel_test
}  // namespace skep::coordinator::softlayer
