#include "coordinator/alerts/alerts.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "common/json.h"
#include "common/reasons/clients.h"
#include "common/reasons/health.h"
#include "common/reasons/operations.h"
#include "common/reasons/policy.h"
#include "common/reasons/preconditions.h"
#include "tests/support/sample_cluster.h"

namespace skep::coordinator {
namespace alerts_test {

using protocol::Stage;
using testing::IsEmpty;
using testing::SizeIs;

constexpr Duration kStep{1'000};

Problem lost(const std::string& node) {
  return {.node = NodeId(node),
          .reason = Reason::NodeLost,
          .message = "the host hangs",
          .explanation = {.fix = {"skep why"}}};
}

/// Returns the problems that can fire an alert.
std::vector<Problem> alerting_problems(const View& view) {
  std::vector<Problem> problems = find_problems(view);
  std::erase_if(problems, &Problem::suppressed);
  return problems;
}

class AlertsTest : public testing::Test {
 protected:
  /// Reports `problems` for `time`, and returns the resulting alerts.
  std::vector<Alert> run_for(const std::vector<Problem>& problems, Duration time) {
    std::vector<Alert> all;
    for (Duration passed{0}; passed < time; passed += kStep) {
      now.tick += kStep;
      now.utc += kStep;
      AlertTracker::Update result = alerts.update(problems, now);
      for (Alert& alert : result.alerts) all.push_back(std::move(alert));
      ledger.apply(result.facts);
    }
    return all;
  }

  Facts ledger;
  AlertTracker alerts{ledger};
  Now now{.tick = Tick(Duration(1'000'000)), .utc = sample::utc("2026-11-23T02:11:40Z")};
};

TEST_F(AlertsTest, FiresOnceAndResolvesOnce) {
  const auto fired = run_for({lost("sw2")}, Duration(600'000));
  ASSERT_THAT(fired, SizeIs(1));
  EXPECT_TRUE(fired[0].firing);
  EXPECT_EQ(fired[0].problem.message, "the host hangs");
  EXPECT_EQ(alerts.firing().size(), 1U);
  const auto resolved = run_for({}, Duration(600'000));
  ASSERT_THAT(resolved, SizeIs(1));
  EXPECT_FALSE(resolved[0].firing);
  EXPECT_EQ(resolved[0].since, fired[0].since);
  EXPECT_EQ(alerts.firing().size(), 0U);
  EXPECT_EQ(ledger.size(), 0U);
}

TEST_F(AlertsTest, ChangingMessageOrNodeReasonDoesNotRaiseAnotherAlert) {
  Problem problem = lost("sw2");
  ASSERT_THAT(run_for({problem}, 2 * kAlertFireDelay), SizeIs(1));
  problem.message = "the machine is off";
  problem.node_reason = Reason::MachineOff;
  EXPECT_THAT(run_for({problem}, 2 * kAlertResolveDelay), IsEmpty());
  EXPECT_EQ(alerts.firing().at(0).problem, problem);
}

TEST_F(AlertsTest, EachSubjectHasItsOwnAlertAcrossRestarts) {
  const Problem first{.node = NodeId("sw2"), .reason = Reason::DriftDetected, .subject = "/etc/a"};
  const Problem second{.node = NodeId("sw2"), .reason = Reason::DriftDetected, .subject = "/etc/b"};
  ASSERT_THAT(run_for({first, second}, 2 * kAlertFireDelay), SizeIs(2));
  alerts = AlertTracker(ledger);
  const auto resolved = run_for({first}, 2 * kAlertResolveDelay);
  ASSERT_THAT(resolved, SizeIs(1));
  EXPECT_FALSE(resolved[0].firing);
  EXPECT_EQ(resolved[0].problem, second);
}

TEST_F(AlertsTest, IgnoresShortProblem) {
  EXPECT_THAT(run_for({lost("sw2")}, kAlertFireDelay - kStep), IsEmpty());
  EXPECT_THAT(run_for({}, Duration(60'000)), IsEmpty());
}

TEST_F(AlertsTest, AStallFiresWithoutDelay) {
  EXPECT_THAT(run_for({{.reason = Reason::CommitsStalled, .critical = true}}, kStep), SizeIs(1));
}

TEST_F(AlertsTest, FlappingProblemFiresOnce) {
  std::vector<Alert> all = run_for({lost("sw2")}, Duration(20'000));
  for (int i = 0; i < 10; ++i) {
    for (auto& alert : run_for({}, kAlertResolveDelay / 2)) all.push_back(alert);
    for (auto& alert : run_for({lost("sw2")}, Duration(20'000))) all.push_back(alert);
  }
  EXPECT_THAT(all, SizeIs(1));
}

TEST_F(AlertsTest, WaitsForCooldownBeforeFiringAgain) {
  run_for({lost("sw2")}, Duration(20'000));
  run_for({}, kAlertResolveDelay + 2 * kStep);
  EXPECT_THAT(run_for({lost("sw2")}, kAlertCooldown / 2), IsEmpty());
  EXPECT_THAT(run_for({lost("sw2")}, kAlertCooldown), SizeIs(1));
}

TEST_F(AlertsTest, AnotherCauseOrACriticalProblemSkipsTheCooldown) {
  Problem problem = lost("sw2");
  const auto incident = [&] {
    run_for({}, 2 * kAlertResolveDelay);
    return run_for({problem}, 2 * kAlertFireDelay);
  };
  incident();
  problem.node_reason = Reason::MachineOff;
  EXPECT_THAT(incident(), SizeIs(1));
  problem.critical = true;
  EXPECT_THAT(incident(), SizeIs(1));
}

TEST_F(AlertsTest, RateLimitDelaysExcessAlerts) {
  std::vector<Problem> many;
  for (int i = 0; i < 25; ++i) many.push_back(lost("sw" + std::to_string(i)));
  const auto first = run_for(many, kAlertFireDelay + 5 * kStep);
  ASSERT_THAT(first, SizeIs(kMaxAlertsPerWindow));
  EXPECT_EQ(first.back().pending, 25 - kMaxAlertsPerWindow);
  EXPECT_THAT(run_for(many, Duration(600'000)), SizeIs(25 - kMaxAlertsPerWindow));
}

// Regression: after a switch failure, the outage alert came a minute after the node alerts.
TEST_F(AlertsTest, ClusterAlertBypassesRateLimit) {
  std::vector<Problem> all;
  for (int i = 0; i < 12; ++i) all.push_back(lost("sw" + std::to_string(i)));
  ASSERT_THAT(run_for(all, kAlertFireDelay + kStep), SizeIs(kMaxAlertsPerWindow));
  all.push_back(
      {.reason = Reason::ClusterNotServing, .critical = true, .message = "vega does not serve"});
  const auto result = run_for(all, kAlertFireDelay + kStep);
  ASSERT_THAT(result, SizeIs(1));
  EXPECT_EQ(result[0].problem.reason, Reason::ClusterNotServing);
}

TEST_F(AlertsTest, RestartedServiceResolvesAlertWithoutRepeatingIt) {
  run_for({lost("sw2")}, Duration(20'000));
  alerts = AlertTracker(ledger);
  EXPECT_EQ(alerts.firing().size(), 1U);
  EXPECT_THAT(run_for({lost("sw2")}, Duration(600'000)), IsEmpty());
  const auto resolved = run_for({}, Duration(60'000));
  ASSERT_THAT(resolved, SizeIs(1));
  EXPECT_FALSE(resolved[0].firing);
  EXPECT_EQ(resolved[0].problem.message, "the host hangs");
}

TEST_F(AlertsTest, FiresAgainOnBecomingCritical) {
  Problem disk{.node = NodeId("sw2"), .reason = Reason::VolumeAlmostFull, .message = "85 % full"};
  run_for({disk}, Duration(20'000));
  disk.critical = true;
  disk.message = "95 % full";
  const auto again = run_for({disk}, Duration(60'000));
  ASSERT_THAT(again, SizeIs(1));
  EXPECT_TRUE(again[0].firing);
  EXPECT_EQ(again[0].problem.message, "95 % full");
}

TEST_F(AlertsTest, SuppressedProblemKeepsAlertButDoesNotFire) {
  Problem disk{.node = NodeId("sw2"),
               .reason = Reason::VolumeAlmostFull,
               .message = "85 % full",
               .suppressed = true};
  EXPECT_THAT(run_for({disk}, Duration(60'000)), IsEmpty());
  disk.suppressed = false;
  EXPECT_THAT(run_for({disk}, Duration(60'000)), SizeIs(1));
  disk.suppressed = true;
  EXPECT_THAT(run_for({disk}, Duration(60'000)), IsEmpty());
  EXPECT_THAT(run_for({}, Duration(60'000)), SizeIs(1));
}

TEST_F(AlertsTest, AStallResolvesBeforeTrendsAreKnown) {
  run_for({{.reason = Reason::CommitsStalled, .critical = true}}, Duration(2'000));
  ASSERT_THAT(alerts.firing(), SizeIs(1));
  alerts.update({}, now, AlertTracker::Unknown::Health);
  now.tick += kAlertResolveDelay;
  alerts.update({}, now, AlertTracker::Unknown::Health);
  EXPECT_THAT(alerts.firing(), IsEmpty());
}

TEST_F(AlertsTest, HarmToClientsFiresEvenWhileACommandMayDisruptNodes) {
  const auto firing_after = [this](const std::vector<Problem>& problems) {
    for (Duration passed{0}; passed < 2 * kAlertResolveDelay; passed += kStep) {
      now.tick += kStep;
      alerts.update(problems, now, AlertTracker::Unknown::MaybePlanned);
    }
    return alerts.firing();
  };
  const auto firing = firing_after({lost("sw2"), {.reason = Reason::CommitsInterrupted}});
  ASSERT_THAT(firing, SizeIs(1));
  EXPECT_EQ(firing[0].problem.reason, Reason::CommitsInterrupted);
  EXPECT_THAT(firing_after({lost("sw2")}), IsEmpty());
}

TEST_F(AlertsTest, DoesNotResolveUnobservableProblem) {
  run_for({lost("sw2")}, Duration(20'000));
  for (Duration passed{0}; passed < 2 * kAlertResolveDelay; passed += kStep) {
    now.tick += kStep;
    const auto result = alerts.update({{.reason = Reason::NotMonitored, .critical = true}}, now,
                                      AlertTracker::Unknown::All);
    for (const Alert& alert : result.alerts) EXPECT_EQ(alert.problem.reason, Reason::NotMonitored);
  }
  EXPECT_EQ(alerts.firing().size(), 2U);
}

// The ledger records a difference of rows, so its end is known before the agents have reported.
TEST_F(AlertsTest, ResolvesADataDifferenceWhileHealthIsUnknown) {
  const Problem differs{.node = NodeId("sw2"), .reason = Reason::DataDiffers};
  const Problem held{.node = NodeId("sw2"), .reason = Reason::EventsHeld};
  ASSERT_THAT(run_for({differs, held}, 2 * kAlertFireDelay), SizeIs(2));
  for (Duration passed{0}; passed < 2 * kAlertResolveDelay; passed += kStep) {
    now.tick += kStep;
    alerts.update({}, now, AlertTracker::Unknown::Health);
  }
  ASSERT_THAT(alerts.firing(), SizeIs(1));
  EXPECT_EQ(alerts.firing()[0].problem.reason, Reason::EventsHeld);
}

TEST_F(AlertsTest, ResolvesProblemThatClearedWhileServiceWasDown) {
  run_for({lost("sw2")}, Duration(20'000));
  alerts = AlertTracker(ledger);
  EXPECT_THAT(run_for({}, Duration(60'000)), SizeIs(1));
}

TEST_F(AlertsTest, NextServiceResendsUndeliveredResolution) {
  const auto json = [&](const Alert& alert) {
    return dump_json(render_json(alert_fields, "vega", alert, now.utc));
  };
  const auto fired = run_for({lost("sw2")}, Duration(20'000));
  const auto resolved = run_for({}, Duration(60'000));
  ASSERT_THAT(resolved, SizeIs(1));
  alerts = AlertTracker(Facts(facts_for_undelivered({json(resolved[0])})));
  const auto again = run_for({}, Duration(60'000));
  ASSERT_THAT(again, SizeIs(1));
  EXPECT_FALSE(again[0].firing);
  EXPECT_EQ(again[0].problem, resolved[0].problem);
  EXPECT_EQ(format_rfc3339(again[0].since), format_rfc3339(resolved[0].since));

  // Only one of two notifiers delivered the firing alert.
  alerts = AlertTracker(Facts(facts_for_undelivered({json(fired[0]), json(resolved[0])})));
  EXPECT_THAT(run_for({}, Duration(60'000)), SizeIs(1));
}

TEST(ProblemTest, ClusterWithoutAUsableMemberIsCritical) {
  View view = sample::brought_up();
  view.state_uuid = "6f1d2c3a";
  view.nodes[0].verdict.conditions = {{.reason = Reason::MemberReadOnly}};
  EXPECT_EQ(find_problems(view).at(0).reason, Reason::NodeNotServing);
  view.nodes.resize(1);
  const Problem outage = find_problems(view).at(0);
  EXPECT_EQ(outage.reason, Reason::ClusterNotServing);
  EXPECT_TRUE(outage.critical);
}

TEST(ProblemTest, ServingClusterHasNoProblems) {
  EXPECT_THAT(find_problems(sample::brought_up()), IsEmpty());
}

// Regression: `skep status --exit-code` returned 0 for hours while the service's disk was full.
TEST(ProblemTest, UnmonitoredClusterIsCritical) {
  const View last = sample::brought_up();
  const View view = unmonitored_view(last, "the disk is full", last.at + Duration(3'600'000));
  EXPECT_EQ(view.verdict.severity, Severity::Critical);
  EXPECT_EQ(view.verdict.message, "the cluster is not being monitored: the disk is full");
  EXPECT_EQ(view.at, last.at);
  EXPECT_EQ(*view.nodes[0].last_seen, *last.nodes[0].last_seen + Duration(3'600'000));
  EXPECT_EQ(view.verdict.age, last.verdict.age + Duration(3'600'000));
}

TEST(ProblemTest, LostNodeCarriesItsExplanation) {
  const View view = sample::degraded();
  const auto problems = alerting_problems(view);
  ASSERT_THAT(problems, SizeIs(1));
  EXPECT_EQ(problems[0].reason, Reason::NodeLost);
  EXPECT_EQ(problems[0].node_reason, Reason::AgentSilent);
  EXPECT_EQ(problems[0].message, view.nodes[1].why.summary);
  EXPECT_EQ(problems[0].explanation, view.nodes[1].why.explanation);
}

TEST(ProblemTest, MaintenanceDoesNotAlertButOtherFailuresDuringItDo) {
  View view = sample::restarting();
  EXPECT_THAT(alerting_problems(view), IsEmpty());
  view.nodes[2].condition = NodeCondition::Lost;
  view.verdict.conditions = {{.severity = Severity::Warning, .reason = Reason::OperationBlocked}};
  const auto problems = alerting_problems(view);
  ASSERT_THAT(problems, SizeIs(2));
  EXPECT_EQ(problems[0].node, NodeId("sw3"));
  EXPECT_EQ(problems[1].reason, Reason::OperationBlocked);
}

TEST(ProblemTest, PausedNodeAndStoppedClusterDoNotAlert) {
  View view = sample::degraded();
  view.nodes[1].condition = NodeCondition::Paused;
  EXPECT_THAT(alerting_problems(view), IsEmpty());
  view = sample::degraded();
  view.down = true;
  EXPECT_THAT(alerting_problems(view), IsEmpty());
}

TEST(ProblemTest, HealthConditionsAlertWhileAllNodesServe) {
  View view = sample::brought_up();
  view.verdict.conditions = {{.severity = Severity::Critical,
                              .reason = Reason::CommittedRowsLost,
                              .message = "rows are lost"},
                             {.node = NodeId("sw2"),
                              .severity = Severity::Warning,
                              .reason = Reason::VolumeAlmostFull,
                              .message = "full at 04:00"},
                             {.node = NodeId("sw3"),
                              .severity = Severity::Info,
                              .reason = Reason::TransferInProgress,
                              .message = "young"}};
  const auto problems = find_problems(view);
  ASSERT_THAT(problems, SizeIs(3));
  EXPECT_TRUE(problems[0].critical && !problems[0].suppressed);
  EXPECT_TRUE(!problems[1].critical && !problems[1].suppressed);
  EXPECT_TRUE(problems[2].suppressed);
}

TEST(ProblemTest, LostNodeSuppressesItsConsequences) {
  View view = sample::degraded();
  view.verdict.conditions = {
      {.severity = Severity::Warning, .reason = Reason::ConsulVotersMissing, .message = "2 of 3"},
      {.node = NodeId("sw2"),
       .severity = Severity::Critical,
       .reason = Reason::AgentSilent,
       .message = "silent"}};
  EXPECT_THAT(alerting_problems(view), SizeIs(1));
}

TEST(ProblemTest, AFullVolumeAlertsBesideItsNode) {
  View view = sample::degraded();
  view.verdict.conditions = {
      {.node = NodeId("sw2"), .severity = Severity::Critical, .reason = Reason::VolumeExhausted}};
  EXPECT_THAT(alerting_problems(view), SizeIs(2));
}

TEST(ProblemTest, DonorAndFullyPausedClusterDoNotAlert) {
  View view = sample::brought_up();
  view.nodes[1].stage = Stage::Networked;
  ASSERT_THAT(alerting_problems(view), SizeIs(1));
  view.nodes[1].health->galera.state = "Donor/Desynced";
  EXPECT_THAT(alerting_problems(view), IsEmpty());
  view.serving = false;
  for (NodeView& node : view.nodes) node.condition = NodeCondition::Paused;
  EXPECT_THAT(alerting_problems(view), IsEmpty());
}

TEST(ProblemTest, OutageIsCritical) {
  View view = sample::degraded();
  view.serving = false;
  const auto problems = alerting_problems(view);
  ASSERT_FALSE(problems.empty());
  EXPECT_TRUE(problems[0].critical);
  EXPECT_TRUE(problems[0].node.empty());
}

}  // namespace alerts_test
}  // namespace skep::coordinator
