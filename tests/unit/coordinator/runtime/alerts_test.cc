#include "coordinator/runtime/service/alerts.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "common/json.h"
#include "tests/support/sample_cluster.h"

namespace skep::coordinator {
namespace alerts_test {

using protocol::Stage;
using testing::IsEmpty;
using testing::SizeIs;

constexpr Duration kStep{1'000};

Concern lost(const std::string& node) {
  return {.node = NodeId(node),
          .reason = Reason::NodeLost,
          .words = "the host hangs",
          .explanation = {.fix = {"skep why"}}};
}

/// Those of which somebody would be woken.
std::vector<Concern> wakes(const View& view) {
  std::vector<Concern> concerns = concerns_of(view);
  std::erase_if(concerns, &Concern::quiet);
  return concerns;
}

class AlertsTest : public testing::Test {
 protected:
  /// For so long these hold; all that was told meanwhile.
  std::vector<Alert> hold(const std::vector<Concern>& concerns, Duration time) {
    std::vector<Alert> all;
    for (Duration passed{0}; passed < time; passed += kStep) {
      now.tick += kStep;
      now.utc += kStep;
      Alerts::Told told = alerts.on(concerns, now);
      for (Alert& alert : told.alerts) all.push_back(std::move(alert));
      ledger.apply(told.facts);
    }
    return all;
  }

  Facts ledger;
  Alerts alerts{ledger};
  Now now{.tick = Tick(Duration(1'000'000)), .utc = vega::utc("2026-11-23T02:11:40Z")};
};

TEST_F(AlertsTest, ToldOnceWhenItBeginsAndOnceWhenItEnds) {
  const auto begun = hold({lost("sw2")}, Duration(600'000));
  ASSERT_THAT(begun, SizeIs(1));
  EXPECT_TRUE(begun[0].begins);
  EXPECT_EQ(begun[0].concern.words, "the host hangs");
  EXPECT_EQ(alerts.standing(), 1U);
  const auto ended = hold({}, Duration(600'000));
  ASSERT_THAT(ended, SizeIs(1));
  EXPECT_FALSE(ended[0].begins);
  EXPECT_EQ(ended[0].since, begun[0].since);
  EXPECT_EQ(alerts.standing(), 0U);
  EXPECT_EQ(ledger.size(), 0U);
}

TEST_F(AlertsTest, ChangingMessageOrNodeReasonDoesNotRaiseAnotherAlert) {
  Concern concern = lost("sw2");
  ASSERT_THAT(hold({concern}, 2 * kAlertAfter), SizeIs(1));
  concern.words = "the machine is off";
  concern.node_reason = Reason::MachineOff;
  EXPECT_THAT(hold({concern}, 2 * kAlertGone), IsEmpty());
}

TEST_F(AlertsTest, EachSubjectHasItsOwnAlertAcrossRestarts) {
  const Concern first{.node = NodeId("sw2"), .reason = Reason::DriftDetected, .subject = "/etc/a"};
  const Concern second{.node = NodeId("sw2"), .reason = Reason::DriftDetected, .subject = "/etc/b"};
  ASSERT_THAT(hold({first, second}, 2 * kAlertAfter), SizeIs(2));
  alerts = Alerts(ledger);
  const auto ended = hold({first}, 2 * kAlertGone);
  ASSERT_THAT(ended, SizeIs(1));
  EXPECT_FALSE(ended[0].begins);
  EXPECT_EQ(ended[0].concern, second);
}

TEST_F(AlertsTest, WhatIsShortIsNotTold) {
  EXPECT_THAT(hold({lost("sw2")}, kAlertAfter - kStep), IsEmpty());
  EXPECT_THAT(hold({}, Duration(60'000)), IsEmpty());
}

TEST_F(AlertsTest, WhatFlickersIsOneTrouble) {
  std::vector<Alert> all = hold({lost("sw2")}, Duration(20'000));
  for (int i = 0; i < 10; ++i) {
    for (auto& one : hold({}, kAlertGone / 2)) all.push_back(one);
    for (auto& one : hold({lost("sw2")}, Duration(20'000))) all.push_back(one);
  }
  EXPECT_THAT(all, SizeIs(1));
}

TEST_F(AlertsTest, TheSameTroubleRestsBeforeItIsToldAgain) {
  hold({lost("sw2")}, Duration(20'000));
  hold({}, kAlertGone + 2 * kStep);
  EXPECT_THAT(hold({lost("sw2")}, kAlertRests / 2), IsEmpty());
  EXPECT_THAT(hold({lost("sw2")}, kAlertRests), SizeIs(1));
}

TEST_F(AlertsTest, ManyAtOnceComeInTurn) {
  std::vector<Concern> many;
  for (int i = 0; i < 25; ++i) many.push_back(lost("sw" + std::to_string(i)));
  const auto first = hold(many, kAlertAfter + 5 * kStep);
  ASSERT_THAT(first, SizeIs(kAlertsMost));
  EXPECT_EQ(first.back().more, 25 - kAlertsMost);
  EXPECT_THAT(hold(many, Duration(600'000)), SizeIs(25 - kAlertsMost));
}

// A switch failed under twelve nodes: that nobody served was told a minute after who was lost.
TEST_F(AlertsTest, ThatTheClusterDoesNotServeWaitsBehindNoNode) {
  std::vector<Concern> all;
  for (int i = 0; i < 12; ++i) all.push_back(lost("sw" + std::to_string(i)));
  ASSERT_THAT(hold(all, kAlertAfter + kStep), SizeIs(kAlertsMost));
  all.push_back(
      {.reason = Reason::ClusterNotServing, .critical = true, .words = "vega does not serve"});
  const auto told = hold(all, kAlertAfter + kStep);
  ASSERT_THAT(told, SizeIs(1));
  EXPECT_EQ(told[0].concern.reason, Reason::ClusterNotServing);
}

TEST_F(AlertsTest, AServiceThatStartsAgainRepeatsNothingAndTellsTheEnd) {
  hold({lost("sw2")}, Duration(20'000));
  alerts = Alerts(ledger);
  EXPECT_EQ(alerts.standing(), 1U);
  EXPECT_THAT(hold({lost("sw2")}, Duration(600'000)), IsEmpty());
  const auto ended = hold({}, Duration(60'000));
  ASSERT_THAT(ended, SizeIs(1));
  EXPECT_FALSE(ended[0].begins);
  EXPECT_EQ(ended[0].concern.words, "the host hangs");
}

TEST_F(AlertsTest, WhatTurnsCriticalIsToldOnceMore) {
  Concern disk{.node = NodeId("sw2"), .reason = Reason::VolumeAlmostFull, .words = "85 % full"};
  hold({disk}, Duration(20'000));
  disk.critical = true;
  disk.words = "95 % full";
  const auto again = hold({disk}, Duration(60'000));
  ASSERT_THAT(again, SizeIs(1));
  EXPECT_TRUE(again[0].begins);
  EXPECT_EQ(again[0].concern.words, "95 % full");
}

TEST_F(AlertsTest, WhatIsYoungKeepsATroubleAndBeginsNone) {
  Concern disk{.node = NodeId("sw2"),
               .reason = Reason::VolumeAlmostFull,
               .words = "85 % full",
               .quiet = true};
  EXPECT_THAT(hold({disk}, Duration(60'000)), IsEmpty());
  disk.quiet = false;
  EXPECT_THAT(hold({disk}, Duration(60'000)), SizeIs(1));
  disk.quiet = true;
  EXPECT_THAT(hold({disk}, Duration(60'000)), IsEmpty());
  EXPECT_THAT(hold({}, Duration(60'000)), SizeIs(1));
}

TEST_F(AlertsTest, WhatIsNotKnownNowHasNotEnded) {
  hold({lost("sw2")}, Duration(20'000));
  for (Duration passed{0}; passed < 2 * kAlertGone; passed += kStep) {
    now.tick += kStep;
    const auto told =
        alerts.on({{.reason = Reason::NotMonitored, .critical = true}}, now, Alerts::Unknown::All);
    for (const Alert& alert : told.alerts) EXPECT_EQ(alert.concern.reason, Reason::NotMonitored);
  }
  EXPECT_EQ(alerts.standing(), 2U);
}

TEST_F(AlertsTest, ThatItEndedIsToldThoughItEndedWhileNobodyWatched) {
  hold({lost("sw2")}, Duration(20'000));
  alerts = Alerts(ledger);
  EXPECT_THAT(hold({}, Duration(60'000)), SizeIs(1));
}

TEST_F(AlertsTest, AnEndThatReachedNobodyIsToldByTheNextService) {
  const auto json = [&](const Alert& one) {
    return dump_json(alert_document("vega", one, now.utc));
  };
  const auto begun = hold({lost("sw2")}, Duration(20'000));
  const auto ended = hold({}, Duration(60'000));
  ASSERT_THAT(ended, SizeIs(1));
  alerts = Alerts(Facts(facts_of_untold({json(ended[0])})));
  const auto again = hold({}, Duration(60'000));
  ASSERT_THAT(again, SizeIs(1));
  EXPECT_FALSE(again[0].begins);
  EXPECT_EQ(again[0].concern, ended[0].concern);
  EXPECT_EQ(rfc3339(again[0].since), rfc3339(ended[0].since));

  // One heard that it began, and another did not.
  alerts = Alerts(Facts(facts_of_untold({json(begun[0]), json(ended[0])})));
  EXPECT_THAT(hold({}, Duration(60'000)), SizeIs(1));
}

TEST(ConcernTest, AClusterThatServesGivesNoCause) {
  EXPECT_THAT(concerns_of(vega::brought_up()), IsEmpty());
}

// `skep status --exit-code` was 0 for hours beside a service on a full disk.
TEST(ConcernTest, AClusterThatNobodyWatchesIsNotCalledWell) {
  const View last = vega::brought_up();
  const View view = unwatched(last, "the disk is full", last.at + Duration(3'600'000));
  EXPECT_EQ(view.verdict.severity, Severity::Critical);
  EXPECT_EQ(view.verdict.words, "nobody watches it: the disk is full");
  EXPECT_EQ(view.at, last.at);
  EXPECT_EQ(*view.nodes[0].seen, *last.nodes[0].seen + Duration(3'600'000));
  EXPECT_EQ(view.verdict.age, last.verdict.age + Duration(3'600'000));
}

TEST(ConcernTest, ALostNodeIsToldInTheWordsOfWhy) {
  const View view = vega::one_short();
  const auto concerns = wakes(view);
  ASSERT_THAT(concerns, SizeIs(1));
  EXPECT_EQ(concerns[0].reason, Reason::NodeLost);
  EXPECT_EQ(concerns[0].node_reason, Reason::AgentSilent);
  EXPECT_EQ(concerns[0].words, view.nodes[1].why.summary);
  EXPECT_EQ(concerns[0].explanation, view.nodes[1].why.explanation);
}

TEST(ConcernTest, OfMaintenanceAndOfWhatIsDownNothingIsSaid) {
  View view = vega::one_short();
  view.nodes[1].beside = Beside::Paused;
  EXPECT_THAT(wakes(view), IsEmpty());
  view = vega::one_short();
  view.down = true;
  EXPECT_THAT(wakes(view), IsEmpty());
}

TEST(ConcernTest, WhatTheVerdictsWarnOfIsToldThoughEveryNodeServes) {
  View view = vega::brought_up();
  view.verdict.remarks = {{.severity = Severity::Critical,
                           .reason = Reason::CommittedRowsLost,
                           .words = "rows are lost"},
                          {.node = NodeId("sw2"),
                           .severity = Severity::Warning,
                           .reason = Reason::VolumeAlmostFull,
                           .words = "full at 04:00"},
                          {.node = NodeId("sw3"),
                           .severity = Severity::Info,
                           .reason = Reason::TransferInProgress,
                           .words = "young"}};
  const auto concerns = concerns_of(view);
  ASSERT_THAT(concerns, SizeIs(3));
  EXPECT_TRUE(concerns[0].critical && !concerns[0].quiet);
  EXPECT_TRUE(!concerns[1].critical && !concerns[1].quiet);
  EXPECT_TRUE(concerns[2].quiet);
}

TEST(ConcernTest, AServerThatIsMissingIsToldOnceAsTheNodeThatItIs) {
  View view = vega::one_short();
  view.verdict.remarks = {
      {.severity = Severity::Warning, .reason = Reason::ConsulVotersMissing, .words = "2 of 3"},
      {.node = NodeId("sw2"),
       .severity = Severity::Critical,
       .reason = Reason::AgentSilent,
       .words = "silent"}};
  EXPECT_THAT(wakes(view), SizeIs(1));
}

TEST(ConcernTest, WhoGivesACopyServesAndAllInMaintenanceIsNoTrouble) {
  View view = vega::brought_up();
  view.nodes[1].stage = Stage::Networked;
  ASSERT_THAT(wakes(view), SizeIs(1));
  view.nodes[1].health->galera.state = "Donor/Desynced";
  EXPECT_THAT(wakes(view), IsEmpty());
  view.serves = false;
  for (NodeView& node : view.nodes) node.beside = Beside::Paused;
  EXPECT_THAT(wakes(view), IsEmpty());
}

TEST(ConcernTest, AClusterThatDoesNotServeIsCritical) {
  View view = vega::one_short();
  view.serves = false;
  const auto concerns = wakes(view);
  ASSERT_FALSE(concerns.empty());
  EXPECT_TRUE(concerns[0].critical);
  EXPECT_TRUE(concerns[0].node.empty());
}

}  // namespace alerts_test
}  // namespace skep::coordinator
