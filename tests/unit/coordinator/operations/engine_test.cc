// Tests the operation engine through the core, with `skep restart` as the example.

#include "coordinator/operations/engine.h"

#include <gmock/gmock.h>

#include "common/reasons/agent.h"
#include "common/reasons/certificates.h"
#include "common/reasons/operations.h"
#include "common/reasons/policy.h"
#include "common/reasons/preconditions.h"
#include "common/reasons/storage.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace engine_test {

using namespace std::chrono_literals;
using protocol::TaskKind;
using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::StartsWith;

class EngineTest : public testing::Test {
 protected:
  EngineTest() {
    harness.cluster.reports_roles = true;
    harness.up();
  }

  View operate(OperationParams params, Duration limit = 20min) {
    return harness.run(
        OperateRequest{.operation = std::move(params), .token = std::to_string(++commands)}, limit);
  }
  View abort(OperationId id) { return harness.run(OperateRequest{.abort_operation = id}); }
  /// Starts a restart of all nodes, and stops the coordinator while sw1's member is stopped.
  void interrupt_restart() {
    operate(RestartParams{}, 3s);
    for (auto limit = 3s; maintenance(1) != Maintenance::Stopped && limit < 20s; ++limit)
      harness.run(WatchRequest{}, limit);
    harness.advance(2s);
    ASSERT_FALSE(harness.agent(1).database.running);
  }
  Maintenance maintenance(int number) {
    return harness.ledger().get(fact::kMaintenance.of(node(number)));
  }
  int primary_members() {
    int count = 0;
    for (const int number : {1, 2, 3}) count += harness.agent(number).database.primary ? 1 : 0;
    return count;
  }
  static ReasonCode reason(const View& view) {
    return view.error ? view.error->reason : Reason::None;
  }

  BringUp harness;
  int commands = 0;
};

TEST_F(EngineTest, RestartsOneMemberAtATime) {
  int fewest = 3;
  harness.on_step = [&](Duration) { fewest = std::min(fewest, primary_members()); };
  const View view = operate(RestartParams{.reboot = true, .update_packages = true});
  EXPECT_EQ(view.operations.at(0).state, OperationState::Succeeded);
  EXPECT_EQ(fewest, 2);
  EXPECT_EQ(primary_members(), 3);
  for (const int number : {1, 2, 3}) {
    EXPECT_THAT(harness.agent(number).tasks_run,
                ElementsAre(TaskKind::Drain, TaskKind::UpdatePackages, TaskKind::Reboot));
    EXPECT_EQ(maintenance(number), Maintenance::None);
  }
}

TEST_F(EngineTest, DoesNotStopAMemberThatCouldNotComeBack) {
  harness.agent(2).preconditions.unmet = {
      {.reason = Reason::SwarmAutolockEnabled, .prevents = protocol::Prevents::Reboot}};
  EXPECT_EQ(reason(operate(RestartParams{.nodes = {node(2)}})), Reason::None);
  harness.agent(2).tasks_run.clear();
  EXPECT_EQ(reason(operate(RestartParams{.nodes = {node(2)}, .reboot = true})),
            Reason::SwarmAutolockEnabled);
  EXPECT_THAT(harness.agent(2).tasks_run, IsEmpty());
  EXPECT_EQ(primary_members(), 3);
}

TEST_F(EngineTest, DoesNotStopAMemberWhileAPeerHasABadCertificate) {
  harness.agent(1).preconditions.unmet = {
      {.reason = Reason::BadCertificateFile, .prevents = protocol::Prevents::Restart}};
  EXPECT_EQ(reason(operate(RestartParams{.nodes = {node(2)}})), Reason::BadCertificateFile);
  EXPECT_EQ(primary_members(), 3);
}

TEST_F(EngineTest, DoesNotStopAMemberThatWouldHaveNoDonor) {
  harness.agent(1).preconditions.unmet = {
      {.reason = Reason::SstAccountBroken, .prevents = protocol::Prevents::Donation}};
  EXPECT_EQ(reason(operate(RestartParams{.nodes = {node(2)}})), Reason::None);
  harness.agent(3).preconditions = harness.agent(1).preconditions;
  EXPECT_EQ(reason(operate(RestartParams{.nodes = {node(2)}})), Reason::SstAccountBroken);
}

TEST_F(EngineTest, StopsAtFirstFailureAndStartsTheMemberAgain) {
  harness.agent(2).failing_tasks = {TaskKind::UpdatePackages};
  const View view = operate(RestartParams{.update_packages = true});
  EXPECT_EQ(reason(view), Reason::ChangeFailed);
  EXPECT_EQ(view.operations.at(0).state, OperationState::Failed);
  EXPECT_THAT(harness.agent(3).tasks_run, IsEmpty());
  harness.advance(10s);
  EXPECT_EQ(primary_members(), 3);
}

TEST(SingleNodeRestartTest, BootstrapsWithoutAskingEvenIfTheUpdateFails) {
  Config config = three_nodes();
  config.nodes.resize(1);
  config.recover = RecoveryMode::Manual;
  for (const bool update : {false, true}) {
    BringUp harness(config);
    harness.up();
    harness.agent(1).failing_tasks = {TaskKind::UpdatePackages};
    const View view = harness.run(
        OperateRequest{.operation = RestartParams{.update_packages = update}, .token = "1"});
    EXPECT_EQ(view.operations.at(0).state,
              update ? OperationState::Failed : OperationState::Succeeded);
    EXPECT_TRUE(harness.agent(1).database.primary);
    EXPECT_EQ(harness.ledger().get(fact::kEpoch), 2U);
  }
}

TEST_F(EngineTest, BlocksWhileAnotherNodeIsDownAndTheServiceContinuesLater) {
  harness.power_off(3);
  const View blocked = operate(RestartParams{.nodes = {node(1)}});
  ASSERT_EQ(reason(blocked), Reason::NodeUnreachable);
  EXPECT_THAT(blocked.error->explanation.fix, Contains(StartsWith("skep operation abort")));
  EXPECT_THAT(harness.agent(1).tasks_run, IsEmpty());
  EXPECT_FALSE(harness.agent(3).is_on());
  const View watched = harness.run(WatchRequest{}, 30s);
  EXPECT_EQ(watched.operations.at(0).state, OperationState::Blocked);

  harness.start(3);
  const View later = harness.run(WatchRequest{}, 2min);
  EXPECT_EQ(later.operations.at(0).state, OperationState::Succeeded);
}

TEST_F(EngineTest, PrefersTheObstacleThatNeedsTheOperator) {
  harness.power_off(2);
  harness.agent(3).database.running = harness.agent(3).database.primary = false;
  harness.agent(3).refuse("galera");
  operate(RestartParams{.nodes = {node(1)}});
  harness.run(WatchRequest{}, 5min);
  EXPECT_EQ(harness.ledger().get(fact::kOperations).at(0).obstacle->reason, Reason::NoUsableDisk);
}

TEST_F(EngineTest, RefusesSecondOperationButResumesTheSameOne) {
  interrupt_restart();
  EXPECT_EQ(reason(operate(RestartParams{.reboot = true})), Reason::OperationInProgress);
  const View resumed = operate(RestartParams{});
  ASSERT_EQ(resumed.operations.size(), 1U);
  EXPECT_EQ(resumed.operations[0].state, OperationState::Succeeded);
}

TEST_F(EngineTest, RunsRepairWhileAnotherOperationIsUnfinished) {
  interrupt_restart();
  const View view = operate(GiveDiskParams{node(2), "serial"});
  ASSERT_EQ(view.operations.size(), 2U);
  EXPECT_EQ(view.operations[0].state, OperationState::Succeeded);
  EXPECT_EQ(view.operations[1].state, OperationState::Running);
}

TEST_F(EngineTest, SuspendedOperationDoesNotReleaseNodeThatTheRepairHasReserved) {
  const auto releases = [&](StepState reservation) {
    const Operation suspended{.id = 1, .steps = {{StepKind::Reserve, node(1)}}};
    const Operation repair{.id = 2, .steps = {{StepKind::Reserve, node(1), reservation}}};
    ClusterState state = read_cluster_state(harness.ledger());
    state.facts.apply({{fact::kOperations, std::vector{suspended, repair}},
                       {fact::kMaintenance.of(node(1)), Maintenance::Drained}});
    return operations::preempt({harness.config(), {}, state, {}, harness.now()}).has_value();
  };
  EXPECT_TRUE(releases(StepState::Pending));
  EXPECT_FALSE(releases(StepState::Done));
}

TEST_F(EngineTest, RepeatedRequestStartsNoSecondOperation) {
  const Request request = OperateRequest{.operation = RestartParams{}, .token = "same"};
  harness.run(request);
  EXPECT_EQ(harness.run(request).operations.size(), 1U);
}

TEST_F(EngineTest, AbortPutsTheMemberBackIntoService) {
  EXPECT_EQ(reason(abort(1)), Reason::NoOperation);
  interrupt_restart();
  const View view = abort(1);
  EXPECT_EQ(reason(view), Reason::None);
  EXPECT_EQ(view.operations.at(0).state, OperationState::Aborted);
  harness.advance(10s);
  EXPECT_EQ(primary_members(), 3);
  EXPECT_THAT(harness.agent(2).tasks_run, IsEmpty());
}

TEST_F(EngineTest, DownSuspendsTheOperationAndUpFinishesIt) {
  interrupt_restart();
  EXPECT_EQ(reason(harness.down()), Reason::None);
  EXPECT_EQ(maintenance(1), Maintenance::None);
  const View view = harness.up();
  EXPECT_EQ(reason(view), Reason::None);
  EXPECT_EQ(view.operations.at(0).state, OperationState::Succeeded);
}

TEST_F(EngineTest, DoesNotStartAStoppedCluster) {
  harness.down();
  EXPECT_EQ(reason(operate(RestartParams{})), Reason::ClusterStopped);
  EXPECT_EQ(primary_members(), 0);
}

TEST_F(EngineTest, KeepsOnlyRecentOperations) {
  View view;
  for (int i = 0; i < 22; ++i) view = operate(GiveDiskParams{node(1), "serial"});
  ASSERT_EQ(view.operations.size(), 20U);
  EXPECT_EQ(view.operations.back().id, 22U);
}

}  // namespace engine_test
}  // namespace skep::coordinator
