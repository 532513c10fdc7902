#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/reasons/commands.h"
#include "common/reasons/operations.h"
#include "coordinator/model/view/status_summary.h"
#include "tests/unit/coordinator/operations/membership_fixture.h"

namespace skep::coordinator {
namespace command_test {

using namespace std::chrono_literals;

class CommandOperationTest : public MembershipTest {
 protected:
  CommandOperationTest() {
    harness.up();
    EXPECT_EQ(error_of(start("load")), "");
  }

  View start(const std::string& token, bool frees_space = false) {
    harness.commands[token] = {.running = true, .activity = "40 %"};
    return harness.run(CommandRequest{CommandParams{token, frees_space, "skep import", 71, token}});
  }
  void end_load(CommandReport report) {
    report.at = harness.now().utc;
    harness.commands["load"] = report;
  }
  static OperationView load(const View& view) { return *find_operation(view, 1); }
};

TEST_F(CommandOperationTest, HoldsTheLockForAsLongAsItsCommandRuns) {
  harness.run(WatchRequest{}, 1min);
  harness.advance(1min);
  const View view = harness.observe();
  EXPECT_EQ(load(view).state, OperationState::Running);
  EXPECT_EQ(load(view).activity, "40 %");
  EXPECT_FALSE(load(view).suspended);
  EXPECT_THAT(view.verdict.conditions, testing::Not(testing::Contains(testing::Field(
                                           &ActiveCondition::reason, Reason::OperationSuspended))));
  EXPECT_EQ(reason_of(operate(RestartParams{})), Reason::OperationInProgress);
  EXPECT_EQ(reason_of(start("second")), Reason::OperationInProgress);

  end_load({.ended = true, .succeeded = true});
  const View next = operate(RestartParams{});
  EXPECT_EQ(error_of(next), "");
  EXPECT_EQ(load(next).state, OperationState::Succeeded);
}

TEST_F(CommandOperationTest, FailsIfItsCommandDies) {
  end_load({});
  EXPECT_EQ(load(harness.observe()).failure.value().reason, Reason::OperationAbandoned);
  EXPECT_EQ(harness.writes(), 0U) << "`skep status` only reads";
  harness.run(WatchRequest{}, 1s);
  EXPECT_THAT(harness.ledger().get(fact::kOperations), testing::IsEmpty());
}

TEST_F(CommandOperationTest, RecordsTheReasonAndTheTimeOfAFailure) {
  end_load({.ended = true, .reason = Reason::ImportFailed});
  harness.advance(1min);
  const OperationView failed = load(harness.run(CommandRequest{}));
  EXPECT_EQ(failed.failure.value().reason, Reason::ImportFailed);
  EXPECT_EQ(failed.duration, 0s);
}

TEST_F(CommandOperationTest, AnAbortKeepsTheLockUntilTheCommandHasStopped) {
  EXPECT_EQ(reason_of(abort_operation()), Reason::CommandNotStopping);
  EXPECT_EQ(reason_of(operate(RestartParams{})), Reason::OperationInProgress);
  end_load({.ended = true});
  EXPECT_EQ(load(harness.run(CommandRequest{})).state, OperationState::Aborted);
}

TEST_F(CommandOperationTest, UpDoesNotWaitForItButRemovesNoNode) {
  EXPECT_EQ(error_of(harness.up()), "");
  EXPECT_EQ(reason_of(scale_to(2, {node(3)})), Reason::OperationInProgress);
  EXPECT_EQ(members(), "sw1 sw2 sw3");
}

TEST_F(CommandOperationTest, DoesNotHoldUpOutageRecovery) {
  harness.cluster.views_saved = false;
  for (const int number : {1, 2, 3}) harness.power_off(number);
  for (const int number : {1, 2, 3}) harness.start(number);
  const View view = harness.run(WatchRequest{}, 10min);
  EXPECT_TRUE(view.serving);
  EXPECT_EQ(harness.ledger().intents(IntentKind::Recovery).size(), 1U);
  EXPECT_EQ(load(view).state, OperationState::Running);
}

TEST_F(CommandOperationTest, EndsEvenWhileARepairIsRunning) {
  lose(node(3));
  harness.advance(1min);
  at_step(StepKind::Destroy, [this] {
    end_load({.ended = true, .succeeded = true});
    harness.provider.fail(node(3), 0);
  });
  const View view = operate(ReplaceParams{{node(3)}});
  EXPECT_EQ(error_of(view), "");
  EXPECT_EQ(load(view).state, OperationState::Succeeded);
}

TEST_F(CommandOperationTest, SpaceCanBeFreedMeanwhile) {
  EXPECT_EQ(error_of(start("delete", /*frees_space=*/true)), "");
  harness.commands["delete"] = {.ended = true, .succeeded = true};
  EXPECT_EQ(current_operation(harness.run(CommandRequest{}))->id, 1U);
}

}  // namespace command_test
}  // namespace skep::coordinator
