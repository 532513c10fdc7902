#include "agent/runtime/worker.h"

#include <gmock/gmock.h>
#include <poll.h>

namespace skep::agent {
namespace worker_test {

class FakeExecutor : public Executor {
 public:
  Answer carry_out(const Effect& effect, const Progress& progress) override {
    if (std::holds_alternative<CallDocker>(effect)) {
      return Error{Code::TimedOut, "the engine is silent"};
    }
    if (std::holds_alternative<RunTool>(effect)) {
      progress("unpacking");
      progress("unpacking more");
    }
    return Done{};
  }
};

class WorkerTest : public testing::Test {
 protected:
  Mailbox<CarryOut> orders{8};
  Mailbox<Answered> answers{8};
  Mailbox<Progressed> progress{8};
  Worker worker{std::make_unique<FakeExecutor>(), orders, {answers, progress}};
};

TEST_F(WorkerTest, AnswersUnderTheOrdersNumber) {
  orders.put({7, {RemoveFile{"/x"}}});

  EXPECT_TRUE(worker.step());

  const auto answered = answers.try_take();
  ASSERT_TRUE(answered);
  EXPECT_EQ(answered->id, 7U);
  EXPECT_TRUE(answered->answers.at(0));
}

TEST_F(WorkerTest, AnswersForEachEffectAndWaitsOnceForWhoIsSilent) {
  orders.put({7, {ReadFile{"/x"}, CallDocker{"GET", "/info", ""}, ReadFile{"/y"}}});

  EXPECT_TRUE(worker.step());

  const auto answered = answers.try_take();
  ASSERT_TRUE(answered);
  ASSERT_EQ(answered->answers.size(), 3U);
  EXPECT_TRUE(answered->answers[0]);
  EXPECT_FALSE(answered->answers[1]);
  EXPECT_FALSE(answered->answers[2]) << "it was not asked: others wait behind this order";
}

TEST_F(WorkerTest, TellsAtMostOneLineOfProgressASecond) {
  orders.put({7, {RunTool{{"apt-get"}}}});

  EXPECT_TRUE(worker.step());

  const auto told = progress.try_take();
  ASSERT_TRUE(told);
  EXPECT_EQ(told->id, 7U);
  EXPECT_EQ(told->words, "unpacking");
  EXPECT_FALSE(progress.try_take());
}

TEST_F(WorkerTest, EndsWhenItsMailboxIsClosed) {
  orders.close();

  EXPECT_FALSE(worker.step());
}

TEST(WorkersTest, BothLanesWorkAndEndWithAToolUnderWay) {
  Workers workers;
  EXPECT_TRUE(workers.put({1, {RunTool{{"sleep", "1000"}, "", {}, 2000s, 0s}}, Lane::Long}));
  EXPECT_TRUE(workers.put({2, {RunTool{{"true"}}}, Lane::Quick}));

  pollfd wanted{workers.answers().descriptor(), POLLIN, 0};
  ASSERT_EQ(::poll(&wanted, 1, 10'000), 1);

  const auto answered = workers.answers().try_take();
  ASSERT_TRUE(answered);
  EXPECT_EQ(answered->id, 2U);
}

// A member that has ended beside an engine that hangs was told as it had been, for 20 s.
TEST(WorkersTest, WhatHoldsUpTheQuickLaneHoldsUpNoLookAtTheMember) {
  Workers workers;
  ASSERT_TRUE(workers.put({1, {RunTool{{"sleep", "1000"}, "", {}, 2000s, 0s}}, Lane::Quick}));
  ASSERT_TRUE(workers.put({2, {RunSql{.socket = "/nowhere", .statements = {}}}, Lane::Member}));

  pollfd wanted{workers.answers().descriptor(), POLLIN, 0};
  ASSERT_EQ(::poll(&wanted, 1, 10'000), 1);

  const auto answered = workers.answers().try_take();
  ASSERT_TRUE(answered);
  EXPECT_EQ(answered->id, 2U);
}

TEST(WorkersTest, AnOrderThatEndsEarlyTakesNoOtherAlong) {
  Workers workers;
  const auto answered = [&workers] {
    pollfd wanted{workers.answers().descriptor(), POLLIN, 0};
    EXPECT_EQ(::poll(&wanted, 1, 30'000), 1);
    return workers.answers().try_take().value_or(Answered{});
  };
  ASSERT_TRUE(workers.put({1, {RunTool{{"sleep", "1000"}, "", {}, 2000s, 0s}}, Lane::Long}));
  workers.end_early(1);
  EXPECT_EQ(answered().id, 1U);
  workers.heard(1);

  ASSERT_TRUE(workers.put({2, {RunTool{{"true"}}}, Lane::Long}));
  const Answered next = answered();
  EXPECT_EQ(next.id, 2U);
  EXPECT_TRUE(next.answers.at(0));
}

}  // namespace worker_test
}  // namespace skep::agent
