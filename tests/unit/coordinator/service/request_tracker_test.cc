#include "coordinator/service/request_tracker.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "tests/support/sample_cluster.h"

namespace skep::coordinator {
namespace request_tracker_test {

const ChangeRequest kUp{UpRequest{.until = protocol::Stage::Prepared,
                                  .approved_orders = {{NodeId("sw1"), "5f1d2c3a"}}}};
const ChangeRequest kDown{DownRequest{.wipe_data = true}, {}};

LockHolder anna() {
  return {.pid = 4121,
          .user = "anna",
          .host = "bastion1",
          .command = "",
          .since = sample::utc("2026-11-23T02:11:40Z")};
}

class RequestTrackerTest : public testing::Test {
 protected:
  /// Prepares, persists and commits a request, as the service does.
  void start(RequestTracker& tracker, const ChangeRequest& request) {
    auto facts = tracker.prepare(request, anna());
    ASSERT_TRUE(facts);
    put(*facts);
    tracker.commit(true);
  }
  void put(const FactUpdates& updates) { ledger.apply(updates); }

  Facts ledger;
};

TEST_F(RequestTrackerTest, StartsWithoutRequest) {
  RequestTracker tracker(ledger);
  EXPECT_EQ(tracker.current(), nullptr);
  EXPECT_FALSE(decode_progress(tracker.progress(1)));
}

TEST_F(RequestTrackerTest, RunsOneRequestAtATime) {
  RequestTracker tracker(ledger);
  start(tracker, kUp);
  ASSERT_NE(tracker.current(), nullptr);
  EXPECT_EQ(tracker.current()->params, kUp);
  EXPECT_EQ(tracker.current()->holder.command, "skep up");
  const auto second = tracker.prepare(kDown, anna());
  ASSERT_FALSE(second);
  EXPECT_EQ(second.error().code, Code::Unavailable);
}

TEST_F(RequestTrackerTest, DiscardsRequestThatWasNotPersisted) {
  RequestTracker tracker(ledger);
  ASSERT_TRUE(tracker.prepare(kUp, anna()));
  tracker.commit(false);
  EXPECT_EQ(tracker.current(), nullptr);
  start(tracker, kDown);
  EXPECT_EQ(tracker.current()->number, 1U);
}

TEST_F(RequestTrackerTest, ResumesRequestAfterRestart) {
  {
    RequestTracker tracker(ledger);
    start(tracker, kDown);
  }
  const RequestTracker tracker(ledger);
  ASSERT_NE(tracker.current(), nullptr);
  EXPECT_EQ(tracker.current()->number, 1U);
  EXPECT_EQ(tracker.current()->params, kDown);
  EXPECT_EQ(tracker.current()->holder.user, "anna");
  EXPECT_EQ(tracker.current()->holder.since, anna().since);
  EXPECT_TRUE(decode_progress(tracker.progress(1)));
}

TEST_F(RequestTrackerTest, AbandonsRequestOfStoppedService) {
  const auto stored = make_memory_ledger();
  EXPECT_EQ(*abandon_request(*stored), "");
  RequestTracker tracker(stored->facts());
  ASSERT_TRUE(stored->put(*tracker.prepare(kDown, anna())));
  EXPECT_EQ(*abandon_request(*stored), "skep down");
  EXPECT_EQ(RequestTracker(stored->facts()).current(), nullptr);
  EXPECT_EQ(*abandon_request(*stored), "");
}

TEST_F(RequestTrackerTest, OrderApprovalExpiresWithItsRequest) {
  {
    RequestTracker tracker(ledger);
    start(tracker, kUp);
  }
  RequestTracker again(ledger);
  ASSERT_NE(again.current(), nullptr);
  EXPECT_EQ(again.current()->params.request.approved_orders(), kUp.request.approved_orders());
  put(again.finish({}));
  EXPECT_EQ(RequestTracker(ledger).current(), nullptr);
  start(again, {UpRequest{}, {}});
  EXPECT_TRUE(again.current()->params.request.approved_orders().empty());
}

TEST_F(RequestTrackerTest, KeepsOutcomeDuringTheNextRequest) {
  RequestTracker tracker(ledger);
  start(tracker, kDown);
  tracker.set_view(sample::starting());
  auto progress = decode_progress(tracker.progress(1));
  ASSERT_TRUE(progress);
  EXPECT_FALSE(progress->finished);
  ASSERT_TRUE(progress->view);
  EXPECT_EQ(progress->view->cluster, "vega");

  put(tracker.finish({.view = sample::brought_up(), .last_stopped = "sw1 at 7"}));
  progress = decode_progress(tracker.progress(1));
  ASSERT_TRUE(progress);
  EXPECT_TRUE(progress->finished);
  EXPECT_EQ(progress->outcome.last_stopped, "sw1 at 7");
  EXPECT_EQ(RequestTracker(ledger).current(), nullptr);

  start(tracker, kUp);
  EXPECT_EQ(tracker.current()->number, 2U);
  EXPECT_TRUE(decode_progress(tracker.progress(1)));
  tracker.finish({});
  start(tracker, kUp);
  EXPECT_FALSE(decode_progress(tracker.progress(1)));
}

TEST_F(RequestTrackerTest, ProgressCarriesError) {
  RequestTracker tracker(ledger);
  start(tracker, kUp);
  tracker.finish({.error = Error{Code::Refused, "the ledger is an old copy"}});
  const auto progress = decode_progress(tracker.progress(1));
  ASSERT_TRUE(progress);
  ASSERT_TRUE(progress->outcome.error);
  EXPECT_EQ(progress->outcome.error->code, Code::Refused);
  EXPECT_EQ(progress->outcome.error->message, "the ledger is an old copy");
}

TEST_F(RequestTrackerTest, InterruptsOnlyMatchingRequest) {
  RequestTracker tracker(ledger);
  tracker.interrupt(1);
  start(tracker, kUp);
  tracker.interrupt(2);
  EXPECT_FALSE(tracker.interrupted());
  tracker.interrupt(1);
  EXPECT_TRUE(tracker.interrupted());
  tracker.finish({});
  EXPECT_FALSE(tracker.interrupted());
}

TEST_F(RequestTrackerTest, IgnoresMalformedStoredRequest) {
  for (const char* bad : {"", "{", "[]", "{\"kind\":\"observe\",\"until\":\"serving\"}",
                          "{\"kind\":\"up\",\"until\":\"x\"}"}) {
    const Facts facts({{fact::kRequestNumber, 3U}, {fact::kSubmittedRequest, JsonObject{bad}}});
    EXPECT_EQ(RequestTracker(facts).current(), nullptr) << bad;
  }
  put({{fact::kSubmittedRequest, JsonObject{encode_change_request(kUp)}}});
  EXPECT_EQ(RequestTracker(ledger).current(), nullptr) << "the request has no number";
}

}  // namespace request_tracker_test
}  // namespace skep::coordinator
