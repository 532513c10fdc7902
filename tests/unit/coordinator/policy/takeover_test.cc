#include "coordinator/policy/standby/takeover.h"

#include <gmock/gmock.h>

#include "common/reasons/state.h"
#include "coordinator/policy/standby/revision.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace takeover_test {

using namespace std::chrono_literals;
using testing::HasSubstr;

class TakeoverTest : public testing::Test {
 protected:
  void SetUp() override {
    harness.config().watch.standby = true;
    harness.cluster.reports_roles = true;
    ASSERT_FALSE(harness.up().error);
    copy = read_cluster_state(harness.ledger());
    for (int number = 1; number <= 3; ++number)
      reports[number] = {.cluster = copy.get(fact::kClusterId),
                         .version = ledger_version(copy.facts)};
  }

  /// Lets the nodes in `reports` report for `time`.
  StandbyAssessment after(Duration time) {
    for (const Tick end = now + time; now < end;) {
      now += 1s;
      for (const auto& [number, report] : reports) witnesses.add(node(number), report, now);
    }
    return witnesses.assess(copy, now);
  }

  bool takes_over_during(const OperationParams& params) {
    copy.facts.apply({{fact::kOperations, std::vector{Operation{.id = 4, .params = params}}}});
    return after(1s).takes_over;
  }

  void take_over() {
    FactUpdates facts = takeover_facts(harness.ledger().facts());
    facts.append({{fact::kTerm, 2U}, {fact::kInstanceId, InstanceId("second")}});
    ASSERT_TRUE(harness.ledger().put(facts));
  }

  BringUp harness;
  ClusterState copy;
  std::map<int, protocol::WitnessReport> reports;
  Witnesses witnesses;
  Tick now{1h};
};

TEST_F(TakeoverTest, AlertsFirstAndThenTakesOver) {
  reports[3].has_coordinator = true;  // A minority does not count.
  EXPECT_FALSE(after(9s).is_service_gone);
  StandbyAssessment found = after(20s);
  EXPECT_TRUE(found.is_service_gone);
  EXPECT_FALSE(found.takes_over);
  EXPECT_TRUE(after(2s).takes_over);

  reports[2].has_coordinator = true;
  found = after(1s);
  EXPECT_FALSE(found.is_service_gone || found.takes_over);
}

TEST_F(TakeoverTest, TimeWithoutReportsDoesNotCount) {
  after(20s);
  now += 1min;
  EXPECT_FALSE(after(20s).takes_over);
}

TEST_F(TakeoverTest, APromotionOutranksASimultaneousTakeover) {
  reports[3].version.term = 5;
  after(1s);
  EXPECT_EQ(witnesses.promotion_term(copy, now), 7U);
}

TEST_F(TakeoverTest, OnlyAlertsWithAStaleCopy) {
  ++reports[3].version.revision;
  const StandbyAssessment found = after(2min);
  EXPECT_TRUE(found.is_service_gone);
  EXPECT_FALSE(found.takes_over);
  EXPECT_THAT(found.obstacle, HasSubstr("a change that sw3 has seen"));
}

TEST_F(TakeoverTest, OnlyAlertsWithoutAMajorityOfWitnesses) {
  reports.erase(3);
  reports[2].version.term = 0;  // Its agent has lost its state.
  const StandbyAssessment found = after(2min);
  EXPECT_TRUE(found.is_service_gone);
  EXPECT_FALSE(found.takes_over);
  EXPECT_THAT(found.obstacle, HasSubstr("only 1 of 3 nodes"));
}

TEST_F(TakeoverTest, OnlyAlertsAboutAClusterThatIsStoppedOrGettingNewCredentials) {
  EXPECT_TRUE(after(2min).takes_over);
  EXPECT_FALSE(takes_over_during(RotateParams{}));
  EXPECT_THAT(after(1s).obstacle, HasSubstr("operation 4"));
  EXPECT_FALSE(takes_over_during(RemoveParams{.whole_cluster = true}));
  copy.facts.apply({{fact::kOperations, kUnset}, {fact::kDown, DownState::Done}});
  EXPECT_FALSE(after(1s).takes_over);
  copy.facts.apply({{fact::kDown, kUnset}, {fact::kBootstrapGate, kUnset}});
  EXPECT_FALSE(after(1s).takes_over);
}

TEST_F(TakeoverTest, WorkThatRisksDataNeedsEveryNodeToVouchForTheCopy) {
  const std::vector<OperationParams> harmless{AlterParams{}, EjectParams{}, RepairParams{},
                                              RestartParams{}, CommandParams{}};
  const std::vector<OperationParams> risky{UpgradeParams{}, ResyncParams{}, RestoreParams{},
                                           ReplaceParams{}, RemoveParams{}};
  after(1min);
  for (const OperationParams& params : risky) EXPECT_TRUE(takes_over_during(params));
  reports.erase(3);
  after(1min);
  for (const OperationParams& params : harmless) EXPECT_TRUE(takes_over_during(params));
  for (const OperationParams& params : risky) EXPECT_FALSE(takes_over_during(params));
}

TEST_F(TakeoverTest, TakesOverAnUnfinishedRecovery) {
  copy.apply(Begin{{.params = RecoveryIntent{2}}});
  copy.facts.apply({{fact::kBootstrapGate, kUnset}});
  EXPECT_TRUE(after(1min).takes_over);
  reports.erase(3);
  EXPECT_FALSE(after(1min).takes_over);
}

TEST_F(TakeoverTest, RecoversFromAnOutageDuringAnEjection) {
  harness.run(OperateRequest{.operation = EjectParams{node(2), 1h}, .detach = true});
  take_over();
  for (const int number : {1, 2, 3}) harness.power_off(number);
  for (const int number : {1, 2, 3}) harness.start(number);
  EXPECT_TRUE(harness.run(WatchRequest{}, 10min).serving);
}

TEST_F(TakeoverTest, ContinuesAnOperationOnlyOnceMostNodesHaveAccepted) {
  harness.run(OperateRequest{.operation = EjectParams{node(2), 1min}, .detach = true});
  take_over();
  for (const int number : {1, 3}) harness.agent(number).disk_is_full = true;
  harness.run(WatchRequest{}, 3min);
  EXPECT_EQ(harness.ledger().get(fact::kMaintenance.of(node(2))), Maintenance::Stopped);

  for (const int number : {1, 3}) harness.agent(number).disk_is_full = false;
  EXPECT_EQ(harness.run(WatchRequest{}, 3min).operations.at(0).state, OperationState::Succeeded);
}

TEST_F(TakeoverTest, LeavesAReplacementUntilItsPromotion) {
  harness.order_duration = 1min;
  harness.run(OperateRequest{.operation = ReplaceParams{.nodes = {node(2)}}}, 15s);
  take_over();
  const View view = harness.run(WatchRequest{}, 5min);
  EXPECT_FALSE(harness.ledger().has(fact::kTakeoverFrom));
  EXPECT_TRUE(view.operations.at(0).suspended);
  EXPECT_EQ(view.operations.at(0).steps.at(0).state, StepState::Running);

  ASSERT_FALSE(harness.run(RecordRequest{.promote_to = 3}).error);
  EXPECT_EQ(harness.run(WatchRequest{}, 10min).operations.at(0).state, OperationState::Succeeded);
}

TEST_F(TakeoverTest, OneNodeCannotMakeTheServiceStepDown) {
  reports[1].version.term = 1'000'000;
  after(1s);
  EXPECT_FALSE(witnesses.is_outvoted(copy, now));
  reports[2].version.term = 2;
  after(1s);
  EXPECT_TRUE(witnesses.is_outvoted(copy, now));
}

TEST_F(TakeoverTest, IsGivenUpOnceMostNodesWouldRefuse) {
  take_over();
  const ClusterState own = read_cluster_state(harness.ledger());
  ++reports[1].version.revision;
  after(1s);
  EXPECT_FALSE(witnesses.is_outvoted(own, now));
  ++reports[2].version.revision;
  after(1s);
  EXPECT_TRUE(witnesses.is_outvoted(own, now));
}

TEST_F(TakeoverTest, TheRevisionCountsOnlyLastingChangesAndNeverStops) {
  const auto revision = [&] { return harness.ledger().get(fact::kRevision); };
  harness.run(WatchRequest{}, 1min);
  const std::uint64_t before = revision();
  harness.run(WatchRequest{}, 1min);
  EXPECT_EQ(revision(), before);

  harness.config().watch.standby = false;
  ASSERT_FALSE(harness.up().error);
  EXPECT_GT(revision(), before);
}

TEST_F(TakeoverTest, NeedsAMajorityAndAllowsNoCommandUntilItsPromotion) {
  take_over();
  harness.power_off(2);
  harness.power_off(3);
  harness.run(WatchRequest{}, 1min);
  EXPECT_TRUE(harness.ledger().has(fact::kTakeoverFrom));

  harness.start(2);
  harness.start(3);
  EXPECT_TRUE(harness.run(WatchRequest{}, 5min).serving);
  EXPECT_FALSE(harness.ledger().has(fact::kTakeoverFrom));
  EXPECT_EQ(harness.up().error->reason, Reason::NotPromoted);

  ASSERT_FALSE(harness.run(RecordRequest{.promote_to = 3}).error);
  EXPECT_FALSE(harness.up().error);
  EXPECT_EQ(harness.ledger().get(fact::kTerm), 3U);
}

TEST_F(TakeoverTest, AStandbyReplacesNoMachine) {
  harness.config().auto_replace.after = 1min;
  take_over();
  harness.power_off(2);
  EXPECT_TRUE(harness.run(WatchRequest{}, 5min).operations.empty());
}

}  // namespace takeover_test
}  // namespace skep::coordinator
