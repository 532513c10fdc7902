#include <gmock/gmock.h>

#include "common/reasons/agent.h"
#include "common/reasons/backup.h"
#include "common/reasons/operations.h"
#include "common/reasons/policy.h"
#include "tests/unit/coordinator/operations/membership_fixture.h"

namespace skep::coordinator {
namespace restore_test {

using protocol::TaskKind;

class RestoreTest : public MembershipTest {
 protected:
  void start(int nodes = 3) {
    harness.config().galera.series = "10.11";
    harness.config().galera.image = "skep/mariadb:10.11";
    ASSERT_EQ(error_of(scale_to(nodes)), "");
    for (int i = 1; i <= nodes; ++i) harness.agent(i).database.seqno = 5'000;
    harness.up();
    old_uuid = pinned();
    params = {.target = {.backup = "b1"},
              .server = harness.ledger().get(fact::kServerSettings),
              .origin = harness.ledger().get(fact::kClusterId)};
  }
  std::string pinned() { return harness.ledger().get(fact::kStateUuid); }
  StepState flush_state() {
    const auto steps = harness.ledger().get(fact::kFinishedOperations).back().steps;
    return std::ranges::find(steps, StepKind::FlushArchive, &Step::kind)->state;
  }
  void expect_restored(const std::string& serving = "sw1 sw2 sw3") {
    EXPECT_EQ(members(), serving);
    EXPECT_NE(pinned(), old_uuid);
    EXPECT_LT(harness.ledger().get(fact::kHighestSeqno), 5'000);
    for (const fakes::FakeAgent* agent : harness.agents())
      EXPECT_TRUE(!agent->database.primary || agent->database.uuid == pinned());
  }

  RestoreParams params;
  std::string old_uuid;
};

TEST_F(RestoreTest, ReplacesTheDataOfAServingCluster) {
  start();
  const std::string old_name = harness.agent(2).database.cluster_name;
  EXPECT_EQ(error_of(operate(params)), "");
  expect_restored();
  EXPECT_NE(harness.agent(2).database.cluster_name, old_name);
  EXPECT_EQ(harness.ledger().get(fact::kRestoredBackup), "b1");
  EXPECT_EQ(flush_state(), StepState::Done);
}

TEST_F(RestoreTest, RecordsAFailedFlushAndContinues) {
  start(1);
  at_step(StepKind::DrainCluster, [&] { harness.agent(1).failing_tasks = {TaskKind::BackupJob}; });
  EXPECT_EQ(error_of(operate(params)), "");
  expect_restored("sw1");
  EXPECT_EQ(flush_state(), StepState::Failed);
}

TEST_F(RestoreTest, SwitchesToAReceivedCopyOnlyIfItsNodeHasIt) {
  start();
  const std::string uuid = "7e57da7a-0000-4000-8000-00000000beef";
  params = {.server = params.server, .received = {{"old:3306", NodeId("sw2"), {uuid, 0}}}};
  EXPECT_EQ(reason_of(operate(params)), Reason::StagedCopyLost);
  EXPECT_EQ(pinned(), old_uuid);

  at_step(StepKind::StageRestore, [&] {
    harness.agent(2).staged = {protocol::DataState::HasState, uuid, 0};
  });
  EXPECT_EQ(error_of(operate(params)), "");
  expect_restored();
  EXPECT_EQ(pinned(), uuid);
}

TEST_F(RestoreTest, RestoresASingleNode) {
  start(1);
  EXPECT_EQ(error_of(operate(params)), "");
  expect_restored("sw1");
}

TEST_F(RestoreTest, ANewClusterNeverHasAnEmptyDatabase) {
  EXPECT_EQ(error_of(harness.run(UpRequest{.until = protocol::Stage::Networked})), "");
  params.server = harness.ledger().get(fact::kServerSettings);
  EXPECT_EQ(error_of(operate(params)), "");
  expect_restored();
  EXPECT_EQ(harness.cluster.histories, 0);
  EXPECT_EQ(flush_state(), StepState::Skipped);
}

TEST_F(RestoreTest, AFailedStageChangesNothing) {
  start();
  harness.agent(1).failing_tasks = {TaskKind::BackupJob};
  EXPECT_EQ(reason_of(operate(params)), Reason::ChangeFailed);
  EXPECT_EQ(pinned(), old_uuid);
  EXPECT_EQ(members(), "sw1 sw2 sw3");
  EXPECT_FALSE(harness.agent(1).spec()->restore.staging);
}

TEST_F(RestoreTest, DiscardsEachOldCopyOnlyOnceTheNodeBeforeItServes) {
  start();
  params.discards = true;
  harness.on_step = [&](Duration) {
    int discarded = 0;
    int restored = 0;
    for (const fakes::FakeAgent* agent : harness.agents()) {
      discarded += std::ranges::count(agent->tasks_run, TaskKind::DiscardData) > 0 ? 1 : 0;
      restored += agent->database.primary && agent->database.uuid != old_uuid ? 1 : 0;
    }
    EXPECT_LE(discarded, restored + 1);
  };
  EXPECT_EQ(error_of(operate(params)), "");
  expect_restored();
  for (const fakes::FakeAgent* agent : harness.agents())
    EXPECT_EQ(std::ranges::count(agent->tasks_run, TaskKind::DiscardData), 1);
}

TEST_F(RestoreTest, AFailedStageCostsOnlyTheCopyThatMadeSpaceForIt) {
  start();
  params.discards = true;
  harness.agent(1).failing_tasks = {TaskKind::BackupJob};
  EXPECT_EQ(reason_of(operate(params)), Reason::ChangeFailed);
  EXPECT_EQ(error_of(harness.up()), "");
  EXPECT_EQ(pinned(), old_uuid);
  EXPECT_EQ(members(), "sw1 sw2 sw3");
  EXPECT_THAT(harness.agent(2).tasks_run, testing::Not(testing::Contains(TaskKind::DiscardData)));
}

TEST_F(RestoreTest, KeepsOneOldCopyIfItsLastTransactionsAreNotArchived) {
  start();
  params.discards = true;
  harness.agent(3).failing_tasks = {TaskKind::BackupJob};
  EXPECT_EQ(error_of(operate(params)), "");
  EXPECT_EQ(flush_state(), StepState::Failed);
  EXPECT_EQ(std::ranges::count(harness.agent(2).tasks_run, TaskKind::DiscardData), 1);
  EXPECT_EQ(std::ranges::count(harness.agent(3).tasks_run, TaskKind::DiscardData), 0);
}

TEST_F(RestoreTest, DiscardsNothingWhileRowsDiffer) {
  start();
  params.discards = true;
  harness.agent(2).tables[{"d", "t"}] = {.kind = protocol::TableKind::Table};
  harness.run(RecordRequest{.data_check = "1"});
  harness.run(WatchRequest{}, Duration{20'000});
  EXPECT_EQ(reason_of(operate(params)), Reason::DataDiffers);
}

TEST_F(RestoreTest, NeverDiscardsTheOnlyCopy) {
  start(1);
  params.discards = true;
  EXPECT_EQ(reason_of(operate(params)), Reason::NodeCannotBeSpared);
}

TEST_F(RestoreTest, DoesNotStartTheOldDataOfAStoppedCluster) {
  start();
  harness.down();
  EXPECT_EQ(error_of(operate(params)), "");
  expect_restored();
  EXPECT_EQ(harness.cluster.bootstraps.size(), 2U);
}

TEST_F(RestoreTest, WorksWhenEveryMemberHasLostItsData) {
  start();
  for (int i = 1; i <= 3; ++i) {
    harness.power_off(i);
    harness.agent(i).database = {};
  }
  EXPECT_EQ(reason_of(harness.up()), Reason::NoNodeHasData);
  EXPECT_EQ(error_of(operate(params)), "");
  expect_restored();
}

TEST_F(RestoreTest, AnAbsentMemberDoesNotWinTheNextRecovery) {
  start();
  harness.power_off(3);
  EXPECT_EQ(error_of(operate(params)), "");
  expect_restored("sw1 sw2");
  harness.cluster.views_saved = false;
  harness.power_off(1);
  harness.power_off(2);
  EXPECT_EQ(error_of(harness.up()), "");
  expect_restored();
  EXPECT_EQ(harness.agent(3).set_aside.at(0).uuid, old_uuid);
}

TEST_F(RestoreTest, NeedsAMajorityOfTheServers) {
  start();
  harness.power_off(2);
  harness.power_off(3);
  EXPECT_EQ(reason_of(operate(params)), Reason::NodeUnreachable);
  EXPECT_EQ(pinned(), old_uuid);
}

TEST_F(RestoreTest, DoesNotLeaveAServingMemberBehind) {
  start();
  harness.on_step = [this](Duration) { harness.agent(2).disconnect(); };
  EXPECT_EQ(reason_of(operate(params)), Reason::MemberMayBeServing);
  EXPECT_EQ(pinned(), old_uuid);
}

TEST_F(RestoreTest, CanStartOverIfTheCopyIsLostAfterTheSwitch) {
  start();
  at_step(StepKind::StartRestored, [this] { lose(node(1)); });
  EXPECT_EQ(reason_of(operate(params)), Reason::NodeUnreachable);
  EXPECT_EQ(members(), "");
  EXPECT_EQ(error_of(abort_operation()), "");
  EXPECT_EQ(error_of(operate(params)), "");
  expect_restored("sw2 sw3");
}

TEST_F(RestoreTest, UndoesABlockedUpgrade) {
  start();
  harness.config().galera.series = "11.8";
  harness.config().galera.image = "skep/mariadb:11.8";
  harness.agent(1).failing_tasks = {TaskKind::UpgradeTables};
  EXPECT_THAT(error_of(harness.run(UpRequest{.backup_confirmed = true})),
              testing::HasSubstr("is blocked"));
  EXPECT_EQ(error_of(operate(params)), "");
  expect_restored();
  EXPECT_EQ(harness.agent(1).spec()->galera.series, "10.11");
  EXPECT_FALSE(harness.ledger().has(fact::kOperations));
}

TEST_F(RestoreTest, ALedgerThatHasMissedTheRestoreIsRefused) {
  start();
  EXPECT_EQ(error_of(operate(params)), "");
  ASSERT_TRUE(harness.ledger().put({{fact::kRestoreEpoch, kUnset}}));
  EXPECT_EQ(reason_of(harness.up()), Reason::LedgerOutdated);
}

}  // namespace restore_test
}  // namespace skep::coordinator
