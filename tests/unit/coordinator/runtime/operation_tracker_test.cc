#include "coordinator/runtime/service/operation_tracker.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "tests/support/sample_cluster.h"

namespace skep::coordinator {
namespace operation_tracker_test {

const OperationRequest kUp{{.kind = OperationKind::Up, .until = protocol::Stage::Prepared},
                           {{NodeId("sw1"), "5f1d2c3a"}}};
const OperationRequest kDown{{.kind = OperationKind::Down, .wipe_data = true}, {}};

LockHolder anna() {
  return {.pid = 4121,
          .user = "anna",
          .host = "bastion1",
          .command = "",
          .since = sample::utc("2026-11-23T02:11:40Z")};
}

class OperationTrackerTest : public testing::Test {
 protected:
  /// Prepares, persists and commits an operation, as the service does.
  void start(OperationTracker& tracker, const OperationRequest& request) {
    auto facts = tracker.prepare(request, anna());
    ASSERT_TRUE(facts);
    put(*facts);
    tracker.commit(true);
  }
  void put(const FactUpdates& updates) { ledger.apply(updates); }

  Facts ledger;
};

TEST_F(OperationTrackerTest, StartsWithoutOperation) {
  OperationTracker tracker(ledger);
  EXPECT_EQ(tracker.current(), nullptr);
  EXPECT_FALSE(decode_progress(tracker.progress(1)));
}

TEST_F(OperationTrackerTest, RunsOneOperationAtATime) {
  OperationTracker tracker(ledger);
  start(tracker, kUp);
  ASSERT_NE(tracker.current(), nullptr);
  EXPECT_EQ(tracker.current()->params, kUp);
  EXPECT_EQ(tracker.current()->holder.command, "skep up");
  const auto second = tracker.prepare(kDown, anna());
  ASSERT_FALSE(second);
  EXPECT_EQ(second.error().code, Code::Unavailable);
}

TEST_F(OperationTrackerTest, DiscardsOperationThatWasNotPersisted) {
  OperationTracker tracker(ledger);
  ASSERT_TRUE(tracker.prepare(kUp, anna()));
  tracker.commit(false);
  EXPECT_EQ(tracker.current(), nullptr);
  start(tracker, kDown);
  EXPECT_EQ(tracker.current()->number, 1U);
}

TEST_F(OperationTrackerTest, ResumesOperationAfterRestart) {
  {
    OperationTracker tracker(ledger);
    start(tracker, kDown);
  }
  const OperationTracker tracker(ledger);
  ASSERT_NE(tracker.current(), nullptr);
  EXPECT_EQ(tracker.current()->number, 1U);
  EXPECT_EQ(tracker.current()->params, kDown);
  EXPECT_EQ(tracker.current()->holder.user, "anna");
  EXPECT_EQ(tracker.current()->holder.since, anna().since);
  EXPECT_TRUE(decode_progress(tracker.progress(1)));
}

TEST_F(OperationTrackerTest, AbandonsOperationOfStoppedService) {
  const auto stored = make_memory_ledger();
  EXPECT_EQ(*abandon_operation(*stored), "");
  OperationTracker tracker(stored->facts());
  ASSERT_TRUE(stored->put(*tracker.prepare(kDown, anna())));
  EXPECT_EQ(*abandon_operation(*stored), "skep down");
  EXPECT_EQ(OperationTracker(stored->facts()).current(), nullptr);
  EXPECT_EQ(*abandon_operation(*stored), "");
}

TEST_F(OperationTrackerTest, OrderApprovalExpiresWithItsOperation) {
  {
    OperationTracker tracker(ledger);
    start(tracker, kUp);
  }
  OperationTracker again(ledger);
  ASSERT_NE(again.current(), nullptr);
  EXPECT_EQ(again.current()->params.approved_orders, kUp.approved_orders);
  put(again.finish({}));
  EXPECT_EQ(OperationTracker(ledger).current(), nullptr);
  start(again, {{.kind = OperationKind::Up}, {}});
  EXPECT_TRUE(again.current()->params.approved_orders.empty());
}

TEST_F(OperationTrackerTest, KeepsOutcomeUntilNextOperation) {
  OperationTracker tracker(ledger);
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
  EXPECT_EQ(OperationTracker(ledger).current(), nullptr);

  start(tracker, kUp);
  EXPECT_EQ(tracker.current()->number, 2U);
  EXPECT_FALSE(decode_progress(tracker.progress(1)));
}

TEST_F(OperationTrackerTest, ProgressCarriesError) {
  OperationTracker tracker(ledger);
  start(tracker, kUp);
  tracker.finish({.error = Error{Code::Refused, "the ledger is an old copy"}});
  const auto progress = decode_progress(tracker.progress(1));
  ASSERT_TRUE(progress);
  ASSERT_TRUE(progress->outcome.error);
  EXPECT_EQ(progress->outcome.error->code, Code::Refused);
  EXPECT_EQ(progress->outcome.error->message, "the ledger is an old copy");
}

TEST_F(OperationTrackerTest, InterruptsOnlyMatchingOperation) {
  OperationTracker tracker(ledger);
  tracker.interrupt(1);
  start(tracker, kUp);
  tracker.interrupt(2);
  EXPECT_FALSE(tracker.interrupted());
  tracker.interrupt(1);
  EXPECT_TRUE(tracker.interrupted());
  tracker.finish({});
  EXPECT_FALSE(tracker.interrupted());
}

TEST_F(OperationTrackerTest, IgnoresMalformedStoredOperation) {
  for (const char* bad : {"", "{", "[]", "{\"operation\":\"observe\",\"until\":\"serving\"}",
                          "{\"operation\":\"up\",\"until\":\"x\"}"}) {
    const Facts facts({{fact::kOperationNumber, 3U}, {fact::kOperationRequest, JsonObject{bad}}});
    EXPECT_EQ(OperationTracker(facts).current(), nullptr) << bad;
  }
  put({{fact::kOperationRequest, JsonObject{encode_operation_request(kUp)}}});
  EXPECT_EQ(OperationTracker(ledger).current(), nullptr) << "the operation has no number";
}

}  // namespace operation_tracker_test
}  // namespace skep::coordinator
