#include "coordinator/model/nodes/fleet.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <fstream>
#include <sstream>

#include "common/reasons/storage.h"
#include "coordinator/core/call_scheduler.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/nodes/report.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/model/view/critical_path.h"
#include "source_root.h"

namespace skep::coordinator {
namespace fleet_test {

using protocol::ReconcilerState;
using protocol::Stage;
using testing::ElementsAre;

Tick at(int seconds) {
  return Tick(std::chrono::seconds(1'000 + seconds));
}

protocol::Report report(const std::string& reconciler, Stage stage, ReconcilerState state,
                        Generation generation = 5) {
  return {.generation = generation,
          .reconciler = ReconcilerName(reconciler),
          .stage = stage,
          .state = state};
}

std::string format_phase_table() {
  std::string text;
  for (const PhaseTransition& row : kPhaseTransitions) {
    text += fmt::format("{:<10} {:<20} {:<10} {}\n", to_string(row.from), to_string(row.event),
                        to_string(row.to), row.message);
  }
  return text;
}

TEST(PhaseTable, MatchesTheGoldenFile) {
  std::ifstream file(SOURCE_ROOT "/tests/unit/golden/tables/node_phases.txt");
  std::ostringstream golden;
  golden << file.rdbuf();
  EXPECT_EQ(format_phase_table(), golden.str());
}

TEST(ServingTest, DonorAcceptsQueriesButJoinerDoesNot) {
  NodeState node;
  node.phase = Phase::Online;
  protocol::GaleraSample donor{.container_running = true,
                               .answered = true,
                               .state = "Donor/Desynced",
                               .cluster_status = "Primary",
                               .state_uuid = "u",
                               .ready = true};
  node.health = protocol::Health{.galera = donor};
  EXPECT_TRUE(accepts_queries(node, "u"));
  EXPECT_FALSE(accepts_queries(node, "another"));
  node.health->galera.state = "Joiner";
  node.health->galera.ready = false;
  EXPECT_FALSE(accepts_queries(node, "u"));
  node.health->galera = donor;
  node.phase = Phase::Lost;
  EXPECT_FALSE(accepts_queries(node, "u"));
}

class FleetTest : public testing::Test {
 protected:
  FleetTest() {
    node.name = NodeId("sw1");
    node.spec.first_generation = 5;
    node.spec.first_sent_at = at(0);
    update_node(node, protocol::Hello{.boot_id = "one"}, at(0));
  }
  NodeState node;
};

TEST(ReportTest, HeadlineIsOneLine) {
  EXPECT_EQ(headline({.reconciler = ReconcilerName("images"),
                      .message = "pull: denied\n  by the registry\n"}),
            "images: pull: denied by the registry");
  EXPECT_EQ(headline(report("swarm", Stage::Swarmed, ReconcilerState::Working)), "swarm");
}

TEST_F(FleetTest, RisingSeqnoIsProgressOnlyWhileCatchingUp) {
  protocol::Health health{.boot_id = "one", .sequence = 1, .galera = {.state = "Joined"}};
  const auto send = [&](std::int64_t seqno, int second) {
    ++health.sequence;
    health.galera.last_committed = seqno;
    update_node(node, health, at(second));
  };
  send(1, 1);
  send(2, 2);
  EXPECT_EQ(node.last_progress, at(2));
  health.galera.state = "Synced";
  send(3, 3);
  send(4, 4);
  EXPECT_EQ(node.last_progress, at(3));
}

TEST_F(FleetTest, BlockingReconcilerIsTheWorstAndThenTheEarliest) {
  update_node(node, report("connectivity", Stage::Quorate, ReconcilerState::Failed), at(1));
  update_node(node, report("images", Stage::Prepared, ReconcilerState::Failed), at(2));
  update_node(node, report("consul", Stage::Quorate, ReconcilerState::Waiting), at(2));
  EXPECT_EQ(blocking_reconciler(node)->report.reconciler.value, "images");

  update_node(node, report("swarm", Stage::Swarmed, ReconcilerState::Refused), at(3));
  EXPECT_EQ(blocking_reconciler(node)->report.reconciler.value, "swarm");
}

TEST_F(FleetTest, StuckErrorKeepsTheReasonAndExplanation) {
  auto refused = report("partition", Stage::Prepared, ReconcilerState::Refused);
  refused.message = "no usable disk";
  refused.reason = Reason::NoUsableDisk;
  refused.explanation = {"The disk holds data.", {"/dev/vdb: ext4"}, {"Attach an empty disk."}};
  update_node(node, refused, at(1));
  EXPECT_EQ(stuck_error(node, at(2)).value().reason, Reason::NoUsableDisk);
  EXPECT_EQ(stuck_error(node, at(2)).value().explanation, refused.explanation);
  EXPECT_EQ(stuck_error(node, at(2)).value().message, "partition: no usable disk");
}

TEST_F(FleetTest, StageRequiresAllOfItsReconcilers) {
  update_node(node, report("engine", Stage::Prepared, ReconcilerState::Waiting), at(1));
  update_node(node, report("position", Stage::Prepared, ReconcilerState::Ready), at(1));
  EXPECT_EQ(verified_stage(node, true), Stage::Enrolled);

  update_node(node, report("engine", Stage::Prepared, ReconcilerState::Ready), at(2));
  EXPECT_EQ(verified_stage(node, true), Stage::Prepared);
}

TEST_F(FleetTest, RepeatedReportIsNotVerifiedInThisRun) {
  auto old = report("position", Stage::Prepared, ReconcilerState::Ready);
  old.age = Duration(60'000);
  update_node(node, old, at(1));

  EXPECT_EQ(verified_stage(node, true), Stage::Enrolled);
  EXPECT_EQ(verified_stage(node, false), Stage::Prepared);
}

TEST_F(FleetTest, ReconcilerStaysVerifiedWhileRechecking) {
  update_node(node, report("position", Stage::Prepared, ReconcilerState::Ready), at(1));
  update_node(node, report("position", Stage::Prepared, ReconcilerState::Working), at(2));
  EXPECT_EQ(verified_stage(node, true), Stage::Prepared);

  update_node(node, report("position", Stage::Prepared, ReconcilerState::Failed), at(3));
  EXPECT_EQ(verified_stage(node, true), Stage::Enrolled);
}

TEST_F(FleetTest, RebootDiscardsEarlierReports) {
  update_node(node, report("position", Stage::Prepared, ReconcilerState::Ready), at(1));
  update_node(node, protocol::Hello{.boot_id = "two"}, at(2));

  EXPECT_EQ(verified_stage(node, false), Stage::Enrolled);
}

TEST_F(FleetTest, IgnoresReplayedSamples) {
  protocol::Health health{.boot_id = "one", .sequence = 9};
  health.galera.state = "Synced";
  update_node(node, health, at(1));
  health.sequence = 8;
  health.galera.state = "Donor";
  update_node(node, health, at(2));

  EXPECT_EQ(node.health->galera.state, "Synced");
  EXPECT_EQ(node.history.samples, 1U);
}

TEST_F(FleetTest, DetectsACloneByAlternatingBootIds) {
  std::uint64_t sequence = 0;
  const auto both = [&](Tick now) {
    update_node(node, protocol::Health{.boot_id = "one", .sequence = ++sequence}, now);
    update_node(node, protocol::Health{.boot_id = "two", .sequence = ++sequence}, now);
  };
  // Samples from before a reboot may still be queued.
  const Tick started = at(0);
  both(started);
  EXPECT_FALSE(may_be_cloned(node, started)) << "an ordinary reboot";
  for (int i = 0; i < 4; ++i) both(started);
  EXPECT_TRUE(may_be_cloned(node, started));
  EXPECT_FALSE(may_be_cloned(node, started + kCloneDetectionWindow + 2 * kHeartbeatInterval));
  update_node(node, protocol::Health{.boot_id = "two", .sequence = ++sequence},
              started + kCloneDetectionWindow);
  EXPECT_FALSE(node.history.cloned);

  both(started + kCloneDetectionWindow);
  EXPECT_TRUE(node.history.cloned);
}

TEST_F(FleetTest, UnansweredHelloDoesNotResetTheSampleCount) {
  update_node(node, protocol::Health{.boot_id = "one", .sequence = 1}, at(1));
  update_node(node, protocol::Hello{.boot_id = "one"}, at(2));
  update_node(node, protocol::Health{.boot_id = "one", .sequence = 2}, at(2));
  EXPECT_EQ(node.history.samples, 2U) << "`skep down` needs two samples before it sends a spec";
  node.spec.sent.emplace();
  update_node(node, protocol::Hello{.boot_id = "one"}, at(3));
  EXPECT_EQ(node.history.samples, 0U) << "a Hello after a spec starts a new session";
}

TEST_F(FleetTest, SampleResetsTheAckedGenerationIfHelloWasLost) {
  update_node(node, protocol::Health{.boot_id = "one", .sequence = 10, .generation = 5}, at(1));
  EXPECT_EQ(node.spec.acked_generation, 5U);
  update_node(node, protocol::Health{.boot_id = "one", .sequence = 20, .generation = 0}, at(2));
  EXPECT_EQ(node.spec.acked_generation, 0U);
  update_node(node, protocol::Health{.boot_id = "one", .sequence = 9, .generation = 5}, at(3));
  EXPECT_EQ(node.spec.acked_generation, 0U);
}

TEST_F(FleetTest, TeardownIgnoresRefusalsOfEarlierSpecs) {
  update_node(node, report("partition", Stage::Prepared, ReconcilerState::Refused), at(1));
  EXPECT_THAT(stuck_error(node, at(2)).value().message, testing::StartsWith("partition"));
  node.spec.teardown_generation = 6;
  EXPECT_FALSE(stuck_error(node, at(2)));
}

TEST_F(FleetTest, IgnoresFailuresFromEarlierRuns) {
  update_node(node, report("settings", Stage::Serving, ReconcilerState::Failed), at(1));
  update_node(node, report("galera", Stage::Serving, ReconcilerState::Waiting), at(2));
  EXPECT_EQ(blocking_reconciler(node)->report.reconciler.value, "settings");
  // `settings` has not run again, because `galera` is waiting.
  node.spec.first_generation = 6;
  node.spec.first_sent_at = at(100);
  update_node(node, report("galera", Stage::Serving, ReconcilerState::Waiting, 6), at(101));
  EXPECT_EQ(blocking_reconciler(node)->report.reconciler.value, "galera");
  EXPECT_FALSE(stuck_error(node, at(500)));
  update_node(node, report("settings", Stage::Serving, ReconcilerState::Failed, 6), at(501));
  EXPECT_THAT(stuck_error(node, at(900)).value().message, testing::StartsWith("settings"));
}

TEST_F(FleetTest, RetryDoesNotResetTheWaitTime) {
  update_node(node, report("swarm", Stage::Swarmed, ReconcilerState::Waiting), at(1));
  update_node(node, report("swarm", Stage::Swarmed, ReconcilerState::Working), at(121));
  update_node(node, report("swarm", Stage::Swarmed, ReconcilerState::Waiting), at(122));
  EXPECT_EQ(node.reconciler("swarm")->waiting_since, at(1));

  update_node(node, report("swarm", Stage::Swarmed, ReconcilerState::Ready), at(130));
  EXPECT_FALSE(node.reconciler("swarm")->waiting_since);
}

TEST_F(FleetTest, CountsEachChangeOnce) {
  auto working = report("engine", Stage::Prepared, ReconcilerState::Working);
  working.changes = {"install docker.io"};
  update_node(node, working, at(1));
  working.changes = {"install docker.io", "write daemon.json"};
  working.state = ReconcilerState::Ready;
  update_node(node, working, at(2));
  update_node(node, working, at(3));

  EXPECT_EQ(node.reconciler("engine")->changes, 2U);
}

TEST_F(FleetTest, FailedSettingsChangeIsServingButNotVerified) {
  update_node(node, report("position", Stage::Prepared, ReconcilerState::Ready), at(1));
  update_node(node, report("consul", Stage::Quorate, ReconcilerState::Ready), at(1));
  update_node(node, report("swarm", Stage::Swarmed, ReconcilerState::Ready), at(1));
  update_node(node, report("network", Stage::Networked, ReconcilerState::Ready), at(1));
  update_node(node, report("galera", Stage::Serving, ReconcilerState::Ready), at(1));
  update_node(node, report("settings", Stage::Serving, ReconcilerState::Failed), at(2));
  EXPECT_EQ(verified_stage_since(node, 0), Stage::Serving);
  EXPECT_EQ(verified_stage(node, true), Stage::Networked);
}

TEST_F(FleetTest, IsStuckAfterPersistentFailures) {
  for (int tries = 0; tries < 6; ++tries) {
    update_node(node, report("packages", Stage::Prepared, ReconcilerState::Failed), at(1 + tries));
    update_node(node, report("packages", Stage::Prepared, ReconcilerState::Working), at(1 + tries));
  }
  EXPECT_FALSE(stuck_error(node, at(10)));
  EXPECT_TRUE(stuck_error(node, at(1) + kFailureTimeout + Duration(1)));
}

TEST_F(FleetTest, ReportsTheLastFailureDuringARetry) {
  auto failed = report("time", Stage::Prepared, ReconcilerState::Failed);
  failed.message = "timedatectl: timed out";
  auto tries = report("time", Stage::Prepared, ReconcilerState::Working);
  tries.message = "checking";
  update_node(node, failed, at(1));
  update_node(node, tries, at(2));
  EXPECT_EQ(stuck_error(node, at(2) + kSlowFailureTimeout).value().message,
            "time: timedatectl: timed out");

  update_node(node, report("time", Stage::Prepared, ReconcilerState::Ready), at(3));
  update_node(node, tries, at(4));
  EXPECT_EQ(node.reconcilers.at("time").problem().message, "checking")
      << "the failure was resolved";
}

TEST_F(FleetTest, SlowAttemptsGetALongerTimeout) {
  update_node(node, report("galera", Stage::Serving, ReconcilerState::Failed), at(1));
  update_node(node, report("galera", Stage::Serving, ReconcilerState::Working), at(2));
  EXPECT_FALSE(stuck_error(node, at(1) + kFailureTimeout + Duration(1)))
      << "Docker may be restarting";
  EXPECT_TRUE(stuck_error(node, at(1) + kSlowFailureTimeout + Duration(1)));
}

TEST_F(FleetTest, BecomingReadyResetsTheFailureCount) {
  for (int tries = 0; tries < 6; ++tries) {
    update_node(node, report("galera", Stage::Serving, ReconcilerState::Failed), at(1));
    update_node(node, report("galera", Stage::Serving, ReconcilerState::Working), at(1));
  }
  update_node(node, report("galera", Stage::Serving, ReconcilerState::Ready), at(2));
  update_node(node, report("galera", Stage::Serving, ReconcilerState::Failed), at(3));
  EXPECT_FALSE(stuck_error(node, at(3) + kFailureTimeout + Duration(1)));
}

TEST_F(FleetTest, ShortWaitDoesNotEndASeriesOfFailures) {
  for (int second = 0; second <= 100; second += 20) {
    update_node(node, report("galera", Stage::Serving, ReconcilerState::Failed), at(second));
    update_node(node, report("galera", Stage::Serving, ReconcilerState::Waiting), at(second + 5));
  }
  EXPECT_THAT(stuck_error(node, at(110)).value().message, testing::StartsWith("galera"));
  EXPECT_FALSE(stuck_error(node, at(150))) << "a long wait may be an SST";
}

TEST_F(FleetTest, LimitsTheNumberOfReconcilers) {
  for (int i = 0; i < 1'000; ++i) {
    update_node(node,
                report("unknown" + std::to_string(i), Stage::Prepared, ReconcilerState::Ready),
                at(1));
  }
  EXPECT_EQ(node.reconcilers.size(), kMaxReconcilersPerNode);
}

TEST(RetryTest, BacksOffToALimitWithJitterPerNode) {
  EXPECT_GE(retry_delay(1, "sw1"), Duration(500));
  EXPECT_LE(retry_delay(1, "sw1"), Duration(625));
  EXPECT_LE(retry_delay(100, "sw1"), Duration(37'500));
  EXPECT_GE(retry_delay(100, "sw1"), Duration(30'000));
  EXPECT_NE(retry_delay(3, "sw1"), retry_delay(3, "sw2"));
}

TEST(ServingTest, RequiresAllOnlineMembersAndThePinnedUuid) {
  Fleet fleet;
  for (const char* name : {"sw1", "sw2"}) {
    NodeState node;
    node.name = NodeId(name);
    node.phase = Phase::Online;
    node.health.emplace();
    node.health->good_samples = 2;
    node.health->galera = {.container_running = true,
                           .answered = true,
                           .state = "Synced",
                           .cluster_status = "Primary",
                           .state_uuid = "uuid",
                           .size = 2,
                           .last_committed = 100,
                           .ready = true};
    fleet.nodes.push_back(node);
  }
  NodeState& first = fleet.nodes[0];
  const auto why = [&] { return describe_not_serving(first, membership(fleet, "uuid"), "uuid"); };
  EXPECT_EQ(why(), "");

  first.health->galera.size = 1;
  EXPECT_EQ(why(), "the member sees only 1 of 2 members");
  // A member with an offline agent is not expected in the view.
  fleet.nodes[1].phase = Phase::Lost;
  EXPECT_EQ(why(), "");
  first.health->galera.state_uuid = "other";
  EXPECT_NE(why(), "");
}

class CriticalPathTest : public testing::Test {
 protected:
  void event(int second, const char* node, const char* reconciler, EventKind kind) {
    events.push_back({.at = started + std::chrono::seconds(second),
                      .node = NodeId(node),
                      .reconciler = reconciler,
                      .kind = kind});
  }
  static std::vector<std::string> names(const std::vector<Span>& spans) {
    std::vector<std::string> all;
    for (const Span& span : spans) {
      const std::string prefix = span.node.empty() ? "" : span.node.value + " ";
      all.push_back(prefix + std::string(to_string(span.activity)));
    }
    return all;
  }
  Utc started{Duration(1'790'000'000'000)};
  std::vector<LedgerEvent> events;
};

TEST_F(CriticalPathTest, FollowsTheNodeThatEndedAWait) {
  event(0, "sw1", "", EventKind::MachineOrdered);
  event(0, "sw2", "", EventKind::MachineOrdered);
  event(5, "sw1", "", EventKind::SshConnected);
  event(9, "sw2", "", EventKind::SshConnected);
  event(5, "sw1", "packages", EventKind::ReconcilerStarted);
  event(9, "sw2", "packages", EventKind::ReconcilerStarted);
  event(15, "sw1", "packages", EventKind::ReconcilerReady);
  event(40, "sw2", "packages", EventKind::ReconcilerReady);
  event(40, "sw1", "consul", EventKind::ReconcilerStarted);
  event(40, "sw2", "consul", EventKind::ReconcilerStarted);
  event(44, "sw2", "consul", EventKind::ReconcilerReady);
  event(47, "sw1", "consul", EventKind::ReconcilerReady);

  const NodeSpans timelines = build_spans(events, started, started + std::chrono::seconds(47));

  EXPECT_THAT(names(timelines.at(NodeId("sw1"))),
              ElementsAre("boot", "packages", "waiting", "consul"));
  EXPECT_THAT(names(critical_path(timelines)),
              ElementsAre("sw2 boot", "sw2 packages", "sw1 consul"));
}

TEST_F(CriticalPathTest, JoinContinuesAfterTheProxyIsReady) {
  event(0, "sw1", "galera", EventKind::ReconcilerStarted);
  event(2, "sw1", "proxy", EventKind::ReconcilerStarted);
  event(3, "sw1", "proxy", EventKind::ReconcilerReady);
  event(14, "sw1", "galera", EventKind::ReconcilerReady);

  const auto path = critical_path(build_spans(events, started, started + std::chrono::seconds(60)));

  ASSERT_THAT(names(path), ElementsAre("sw1 join"));
  EXPECT_EQ(path[0].to - path[0].from, std::chrono::seconds(14));
}

TEST_F(CriticalPathTest, AgentUpgradeEndsWhenTheInstallFinishes) {
  event(1, "sw1", "", EventKind::AgentConnected);
  event(2, "sw1", "", EventKind::InstallStarted);
  event(5, "sw1", "", EventKind::AgentInstalled);
  event(5, "sw1", "engine", EventKind::ReconcilerStarted);
  event(9, "sw1", "engine", EventKind::ReconcilerReady);

  const NodeSpans timelines = build_spans(events, started, started + std::chrono::seconds(60));

  EXPECT_THAT(names(timelines.at(NodeId("sw1"))), ElementsAre("install", "docker"));
  EXPECT_EQ(timelines.at(NodeId("sw1")).front().to, std::chrono::seconds(5));
}

TEST_F(CriticalPathTest, EstimatesRemainingTimeFromEarlierRuns) {
  EXPECT_FALSE(estimate_remaining({}, {NodeId("sw1")}, {}, Duration(0)));
  const std::map<std::string, Duration> earlier{{"boot", Duration(10'000)},
                                                {"packages", Duration(30'000)},
                                                {"bootstrap", Duration(8'000)},
                                                {"join", Duration(5'000)}};
  EXPECT_EQ(estimate_remaining({}, {NodeId("sw1"), NodeId("sw2")}, earlier, Duration(0)),
            Duration(40'000 + 8'000 + 5'000));
}

}  // namespace fleet_test
}  // namespace skep::coordinator
