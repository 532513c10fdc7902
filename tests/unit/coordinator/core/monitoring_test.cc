// Tests the service's monitoring run, which maintains a cluster but never orders or installs.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "common/reasons/health.h"
#include "common/reasons/policy.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace monitoring_test {

using protocol::Stage;

constexpr Duration kMinute{60'000};

/// Returns the message of the critical outage condition, or "" if there is none.
std::string outage_message(const View& view) {
  const auto& conditions = view.verdict.conditions;
  const auto found = std::ranges::find_if(conditions, [](const ActiveCondition& condition) {
    return condition.reason == Reason::RecoveryRequired ||
           condition.reason == Reason::OutageNodePaused ||
           condition.reason == Reason::OutageNodeNotInConfig ||
           condition.reason == Reason::OutageNodeUnreachable;
  });
  return found != conditions.end() && found->severity == Severity::Critical ? found->message : "";
}

class MonitoringTest : public testing::Test {
 protected:
  View monitor(Duration time = kMinute) { return harness.run(WatchRequest{}, time); }

  std::size_t intents(std::optional<IntentKind> kind = {}) {
    return harness.ledger().intents(kind).size();
  }

  BringUp harness;
};

TEST_F(MonitoringTest, NeverFinishes) {
  harness.up();
  const View view = monitor();
  EXPECT_FALSE(view.error);
  EXPECT_EQ(view.elapsed, kMinute);
  for (const NodeView& node_view : view.nodes)
    EXPECT_EQ(node_view.stage, Stage::Serving) << node_view.name.value;
}

TEST_F(MonitoringTest, CreatesNothingBeforeFirstUp) {
  monitor();
  EXPECT_EQ(harness.provider.created(), 0);
  EXPECT_EQ(intents(), 0U);
}

TEST_F(MonitoringTest, DoesNotResumeInterruptedUp) {
  harness.run(UpRequest{.until = Stage::Prepared});
  const std::size_t started = intents();
  monitor();
  EXPECT_EQ(intents(), started);
  EXPECT_TRUE(harness.cluster.bootstraps.empty());
}

TEST_F(MonitoringTest, ReportsStoppedMachineAsLostWithoutStartingIt) {
  harness.up();
  harness.power_off(2);
  const View view = monitor();
  EXPECT_FALSE(harness.provider.is_running(node(2)));
  EXPECT_EQ(view.nodes[1].condition, NodeCondition::Lost);
  EXPECT_EQ(view.nodes[0].stage, Stage::Serving);
}

TEST_F(MonitoringTest, ReturningMemberServesAgain) {
  harness.up();
  harness.power_off(2);
  harness.on_step = [this](Duration at) {
    if (at == Duration(20'000)) harness.start(2);
  };
  const View view = monitor(2 * kMinute);
  EXPECT_EQ(view.nodes[1].stage, Stage::Serving);
  EXPECT_EQ(harness.cluster.bootstraps.size(), 1U);
}

TEST_F(MonitoringTest, KeepsResendingRefusedSpec) {
  harness.up();
  harness.agent(2).disk_is_full = true;
  std::string condition_message;
  harness.on_step = [&](Duration at) {
    if (at == Duration(30'000))
      condition_message = harness.current_view().nodes[1].condition_message;
    if (at == kMinute) harness.agent(2).disk_is_full = false;
  };
  const View view = monitor(2 * kMinute);
  EXPECT_EQ(condition_message, "the agent rejected its spec: the spec could not be stored");
  EXPECT_EQ(view.nodes[1].condition_message, "");
  EXPECT_EQ(view.nodes[1].stage, Stage::Serving);
}

TEST_F(MonitoringTest, LeavesStoppedClusterDown) {
  harness.up();
  harness.down();
  const View view = monitor();
  EXPECT_TRUE(view.down);
  EXPECT_FALSE(harness.agent(1).database.running);
  EXPECT_EQ(harness.cluster.bootstraps.size(), 1U);
}

TEST_F(MonitoringTest, DoesNotResumeInterruptedDown) {
  harness.up();
  harness.run(DownRequest{}, Duration(4'000));
  const auto before = harness.ledger().facts();
  monitor();
  EXPECT_EQ(harness.ledger().get(fact::kDown), before.find(fact::kDown));
}

TEST_F(MonitoringTest, RecoversFullOutageAutomatically) {
  harness.up();
  harness.cluster.uuid = harness.agent(1).database.uuid;
  harness.cluster.views_saved = false;
  for (const int i : {1, 2, 3}) harness.power_off(i);
  for (const int i : {1, 2, 3}) harness.start(i);
  const View view = monitor(10 * kMinute);
  EXPECT_TRUE(view.serving);
  for (const NodeView& node_view : view.nodes)
    EXPECT_EQ(node_view.stage, Stage::Serving) << node_view.name.value;
  EXPECT_EQ(intents(IntentKind::Recovery), 1U);
  EXPECT_EQ(harness.cluster.histories, 1);
}

TEST_F(MonitoringTest, LatchesLostRowsInLedgerUntilNextUp) {
  const auto latched = [&] {
    return harness.ledger().get(fact::kLatchedCondition.of("CommittedRowsLost"));
  };
  const auto is_reported = [](const View& view) {
    return std::ranges::any_of(view.verdict.conditions, [](const ActiveCondition& condition) {
      return condition.reason == Reason::CommittedRowsLost &&
             condition.severity == Severity::Critical;
    });
  };
  harness.up();
  const auto highest = harness.ledger().facts().find(fact::kHighestSeqno);
  harness.on_step = [&](Duration) {
    EXPECT_TRUE(!is_reported(harness.current_view()) || !latched().empty());
  };
  ASSERT_TRUE(harness.ledger().put({{fact::kHighestSeqno, 900}}));
  EXPECT_TRUE(is_reported(monitor()));
  EXPECT_THAT(latched(), testing::HasSubstr("rows are lost"));

  // New commits hide the loss from a restarted service.
  ASSERT_TRUE(harness.ledger().put({{fact::kHighestSeqno, highest}}));
  EXPECT_TRUE(is_reported(monitor()));

  harness.up();
  EXPECT_EQ(latched(), "");
  EXPECT_FALSE(is_reported(monitor()));
}

TEST_F(MonitoringTest, AConditionKeepsItsAgeThroughACrashButNotALongPause) {
  const auto missing = [](const View& view) {
    const auto& all = view.verdict.conditions;
    const auto found = std::ranges::find(all, Reason::MembersMissing, &ActiveCondition::reason);
    return found == all.end() ? ActiveCondition{} : *found;
  };
  harness.up();
  harness.power_off(2);
  // This run is cut off like a killed service, so only its checkpoints remain.
  ASSERT_EQ(missing(monitor(2 * kMinute)).severity, Severity::Warning);
  EXPECT_EQ(missing(monitor(Duration(5'000))).severity, Severity::Warning);

  EXPECT_EQ(missing(harness.observe()).severity, Severity::Warning);
  EXPECT_EQ(harness.writes(), 0U);

  harness.advance(kMaxUnobservedTime);
  EXPECT_EQ(missing(harness.observe()).severity, Severity::Info);
}

TEST_F(MonitoringTest, ACommandSavesTheAgesWhenItEnds) {
  harness.up();
  harness.agent(2).preconditions.unmet = {{.reason = Reason::DriftDetected}};
  monitor();
  ASSERT_FALSE(harness.up().error);
  const auto ages = harness.ledger().get(fact::kConditionAges);
  const auto drift = std::ranges::find(ages, Reason::DriftDetected, &ConditionAge::reason);
  ASSERT_NE(drift, ages.end());
  EXPECT_EQ(drift->seen_at, harness.now().utc);
  EXPECT_GT(drift->age, Duration(25'000));
}

TEST_F(MonitoringTest, WaitsForOperatorIfRecoveryIsManual) {
  Config config = three_nodes();
  config.recover = RecoveryMode::Manual;
  BringUp manual(config);
  manual.up();
  manual.cluster.uuid = manual.agent(1).database.uuid;
  manual.cluster.views_saved = false;
  for (const int i : {1, 2, 3}) manual.power_off(i);
  for (const int i : {1, 2, 3}) manual.start(i);
  const View view = manual.run(WatchRequest{}, 10 * kMinute);
  EXPECT_FALSE(view.serving);
  EXPECT_TRUE(manual.ledger().intents(IntentKind::Recovery).empty());
  EXPECT_THAT(outage_message(view), testing::HasSubstr("Run `skep recover` to bootstrap"));
}

TEST_F(MonitoringTest, ExplainsThatUnlistedNodeBlocksRecovery) {
  harness.up();
  ASSERT_TRUE(harness.ledger().put({{fact::kNotAdopted.of(NodeId("sw9")), true},
                                    {fact::kPrivateAddress.of(NodeId("sw9")), "10.77.0.19"}}));
  EXPECT_EQ(outage_message(monitor(10 * kMinute)), "");
  harness.cluster.uuid = harness.agent(1).database.uuid;
  harness.cluster.views_saved = false;
  for (const int i : {1, 2, 3}) harness.power_off(i);
  for (const int i : {1, 2, 3}) harness.start(i);
  EXPECT_THAT(outage_message(monitor(10 * kMinute)),
              testing::HasSubstr("sw9 may have the newest data"));
  EXPECT_EQ(intents(IntentKind::Recovery), 0U);
}

}  // namespace monitoring_test
}  // namespace skep::coordinator
