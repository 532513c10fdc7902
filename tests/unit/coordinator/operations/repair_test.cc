#include "common/reasons/operations.h"
#include "tests/unit/coordinator/operations/membership_fixture.h"

namespace skep::coordinator {
namespace repair_test {

using namespace std::chrono_literals;
using protocol::RepairPhase;
using protocol::TaskKind;
using testing::ElementsAre;
using testing::HasSubstr;

class RepairTest : public MembershipTest {
 protected:
  RepairTest() { EXPECT_EQ(error_of(harness.up()), ""); }

  /// Repairs a table from sw2, until sw2 is busy with a step of this kind.
  void start_until(StepKind kind) {
    harness.kills_after_write = [&] {
      const auto& all = harness.ledger().facts().get(fact::kOperations);
      return !all.empty() &&
             all[0].steps[all[0].current] == Step{kind, node(2), StepState::Running};
    };
    operate(RepairParams{{"shop", "orders"}, node(2)});
    harness.kills_after_write = nullptr;
    harness.agent(2).endless_tasks = {TaskKind::RepairTable};
    harness.run(WatchRequest{}, 5s);
    harness.on_step = [this](Duration) {
      for (const int number : {1, 3}) {
        const auto& task = harness.agent(number).spec()->task;
        if (task && task->repair) phases_elsewhere[task->id] = task->repair->phase;
      }
    };
  }
  std::vector<RepairPhase> phases() {
    std::vector<RepairPhase> all;
    for (const auto& [id, phase] : phases_elsewhere) all.push_back(phase);
    return all;
  }
  Operation result() {
    const auto finished = harness.ledger().get(fact::kFinishedOperations);
    return finished.empty() ? Operation{} : finished.back();
  }

  std::map<std::uint64_t, RepairPhase> phases_elsewhere;
};

TEST_F(RepairTest, AnAbortUnblocksTheTableWithoutTheSource) {
  start_until(StepKind::SaveRows);
  lose(node(2));
  EXPECT_EQ(error_of(abort_operation()), "");
  EXPECT_EQ(result().state, OperationState::Aborted);
  EXPECT_THAT(phases(), ElementsAre(RepairPhase::Undo));
}

TEST_F(RepairTest, AReplacementDoesNotSuspendItWhileTheTableIsBlocked) {
  start_until(StepKind::SaveRows);
  lose(node(2));
  EXPECT_EQ(reason_of(operate(ReplaceParams{{node(2)}})), Reason::OperationInProgress);
  EXPECT_EQ(error_of(abort_operation()), "");
  EXPECT_THAT(phases(), ElementsAre(RepairPhase::Undo));
}

TEST_F(RepairTest, TheServiceUnblocksItByItself) {
  start_until(StepKind::SaveRows);
  lose(node(2));
  harness.run(WatchRequest{}, 2min);
  EXPECT_EQ(result().state, OperationState::Failed);
  EXPECT_THAT(phases(), ElementsAre(RepairPhase::Undo));
}

TEST_F(RepairTest, AlsoIfOnlyTheSourcesMemberIsStuck) {
  start_until(StepKind::SaveRows);
  harness.agent(2).database.primary = false;
  harness.agent(2).fails_to_start = [](const protocol::GaleraSpec&) { return true; };
  harness.run(WatchRequest{}, 2min);
  EXPECT_EQ(result().state, OperationState::Failed);
  EXPECT_THAT(phases(), ElementsAre(RepairPhase::Undo));
}

TEST_F(RepairTest, AnotherMemberFinishesTheRewrite) {
  start_until(StepKind::RewriteRows);
  lose(node(2));
  harness.run(WatchRequest{}, 1min);
  EXPECT_EQ(result().state, OperationState::Succeeded);
  EXPECT_THAT(phases(), ElementsAre(RepairPhase::Rewrite, RepairPhase::Unblock));
}

TEST_F(RepairTest, AnAbortFinishesTheRewriteOnlyIfItsNodeCannot) {
  start_until(StepKind::RewriteRows);
  EXPECT_EQ(reason_of(abort_operation()), Reason::TableNotRepairable);
  lose(node(2));
  EXPECT_EQ(error_of(abort_operation()), "");
  EXPECT_THAT(phases(), ElementsAre(RepairPhase::Rewrite, RepairPhase::Unblock));
  EXPECT_THAT(result().summary, HasSubstr("the table was repaired"));
}

TEST_F(RepairTest, ATaskThatKeepsFailingMovesToTheNextMember) {
  start_until(StepKind::SaveRows);
  harness.agent(2).failing_tasks = {TaskKind::RepairTable};
  EXPECT_THAT(error_of(abort_operation()), HasSubstr("is blocked"));
  harness.run(WatchRequest{}, 1min);
  EXPECT_EQ(result().state, OperationState::Aborted);
  EXPECT_THAT(phases(), ElementsAre(RepairPhase::Undo));
}

}  // namespace repair_test
}  // namespace skep::coordinator
