#include "coordinator/model/fleet.h"

#include <gmock/gmock.h>

#include <fstream>
#include <sstream>

#include "coordinator/core/call_scheduler.h"
#include "coordinator/model/critical_path.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/report.h"
#include "coordinator/model/serving.h"
#include "source_root.h"

namespace skep::coordinator {
namespace fleet_test {

using protocol::RoomState;
using protocol::Stage;
using testing::ElementsAre;

Tick at(int seconds) {
  return Tick(std::chrono::seconds(1'000 + seconds));
}

protocol::Report report(const std::string& room, Stage stage, RoomState state,
                        GoalNumber goal = 5) {
  return {.goal = goal, .room = RoomName(room), .stage = stage, .state = state};
}

TEST(PhaseTable, PrintsAsTheGoldenFileSays) {
  std::ifstream file(SOURCE_ROOT "/tests/unit/golden/tables/node_phases.txt");
  std::ostringstream golden;
  golden << file.rdbuf();
  EXPECT_EQ(print_phases(), golden.str());
}

TEST(ServingTest, ADonorTakesStatementsAndAJoinerDoesNotYet) {
  NodeState node;
  node.phase = Phase::Speaking;
  protocol::GaleraSample donor{.container_running = true,
                               .answered = true,
                               .state = "Donor/Desynced",
                               .cluster_status = "Primary",
                               .state_uuid = "u",
                               .ready = true};
  node.health = protocol::Health{.galera = donor};
  EXPECT_TRUE(takes_statements(node, "u"));
  EXPECT_FALSE(takes_statements(node, "another"));
  node.health->galera.state = "Joiner";
  node.health->galera.ready = false;
  EXPECT_FALSE(takes_statements(node, "u"));
  node.health->galera = donor;
  node.phase = Phase::Lost;
  EXPECT_FALSE(takes_statements(node, "u"));
}

class FleetTest : public testing::Test {
 protected:
  FleetTest() {
    node.name = NodeId("sw1");
    node.first_goal = 5;
    node.first_sent = at(0);
    hear(node, protocol::Hello{.boot_id = "one"}, at(0));
  }
  NodeState node;
};

TEST(ReportTest, HeadlineIsOneLine) {
  EXPECT_EQ(headline({.room = RoomName("images"), .words = "pull: denied\n  by the registry\n"}),
            "images: pull: denied by the registry");
  EXPECT_EQ(headline(report("swarm", Stage::Swarmed, RoomState::Working)), "swarm");
}

TEST_F(FleetTest, RowsThatClientsWriteMoveOnlyAMemberThatCatchesUp) {
  protocol::Health health{.boot_id = "one", .sequence = 1, .galera = {.state = "Joined"}};
  const auto say = [&](std::int64_t seqno, int second) {
    ++health.sequence;
    health.galera.last_committed = seqno;
    hear(node, health, at(second));
  };
  say(1, 1);
  say(2, 2);
  EXPECT_EQ(node.moved, at(2));
  health.galera.state = "Synced";
  say(3, 3);
  say(4, 4);
  EXPECT_EQ(node.moved, at(3));
}

TEST_F(FleetTest, OfTwoRoomsThatFailTheEarlierInTheClimbHinders) {
  hear(node, report("connectivity", Stage::Quorate, RoomState::Failed), at(1));
  hear(node, report("images", Stage::Prepared, RoomState::Failed), at(2));
  hear(node, report("consul", Stage::Quorate, RoomState::Waiting), at(2));
  EXPECT_EQ(hindered(node)->report.room.value, "images");

  hear(node, report("swarm", Stage::Swarmed, RoomState::Refused), at(3));
  EXPECT_EQ(hindered(node)->report.room.value, "swarm");
}

TEST_F(FleetTest, WhatItIsStuckAtIsOneLine) {
  auto refused = report("partition", Stage::Prepared, RoomState::Refused);
  refused.words = "no disk that may be taken";
  refused.reason = Reason::NoUsableDisk;
  refused.explanation = {"The disk holds data.", {"/dev/vdb: ext4"}, {"Attach an empty disk."}};
  hear(node, refused, at(1));
  EXPECT_EQ(stuck(node, at(2)).value().reason, Reason::NoUsableDisk);
  EXPECT_EQ(stuck(node, at(2)).value().explanation, refused.explanation);
  EXPECT_EQ(stuck(node, at(2)).value().message, "partition: no disk that may be taken");
}

TEST_F(FleetTest, AStageIsReachedWhenItsLastRoomAndAllOthersOfItStand) {
  hear(node, report("engine", Stage::Prepared, RoomState::Waiting), at(1));
  hear(node, report("position", Stage::Prepared, RoomState::Proved), at(1));
  EXPECT_EQ(stage_of(node, true), Stage::Enrolled);

  hear(node, report("engine", Stage::Prepared, RoomState::Proved), at(2));
  EXPECT_EQ(stage_of(node, true), Stage::Prepared);
}

TEST_F(FleetTest, AProofFromBeforeThisRunDoesNotCountThoughItIsRepeatedUnderTheNewGoal) {
  auto old = report("position", Stage::Prepared, RoomState::Proved);
  old.age = Duration(60'000);
  hear(node, old, at(1));

  EXPECT_EQ(stage_of(node, true), Stage::Enrolled);
  EXPECT_EQ(stage_of(node, false), Stage::Prepared);
}

TEST_F(FleetTest, ARoomThatLooksAgainStillStands) {
  hear(node, report("position", Stage::Prepared, RoomState::Proved), at(1));
  hear(node, report("position", Stage::Prepared, RoomState::Working), at(2));
  EXPECT_EQ(stage_of(node, true), Stage::Prepared);

  hear(node, report("position", Stage::Prepared, RoomState::Failed), at(3));
  EXPECT_EQ(stage_of(node, true), Stage::Enrolled);
}

TEST_F(FleetTest, AnotherBootForgetsWhatWasProved) {
  hear(node, report("position", Stage::Prepared, RoomState::Proved), at(1));
  hear(node, protocol::Hello{.boot_id = "two"}, at(2));

  EXPECT_EQ(stage_of(node, false), Stage::Enrolled);
}

TEST_F(FleetTest, AReplayedSampleIsNotBelieved) {
  protocol::Health health{.boot_id = "one", .sequence = 9};
  health.galera.state = "Synced";
  hear(node, health, at(1));
  health.sequence = 8;
  health.galera.state = "Donor";
  hear(node, health, at(2));

  EXPECT_EQ(node.health->galera.state, "Synced");
  EXPECT_EQ(node.samples, 1U);
}

TEST_F(FleetTest, TwoBootsThatSpeakByTurnsAreTwoMachines) {
  std::uint64_t sequence = 0;
  const auto both = [&](Tick now) {
    hear(node, protocol::Health{.boot_id = "one", .sequence = ++sequence}, now);
    hear(node, protocol::Health{.boot_id = "two", .sequence = ++sequence}, now);
  };
  // What the first had still to say before it was booted anew.
  const Tick began = at(0);
  both(began);
  EXPECT_FALSE(may_be_two(node, began)) << "a host that was booted anew";
  for (int i = 0; i < 4; ++i) both(began);
  EXPECT_TRUE(may_be_two(node, began));
  EXPECT_FALSE(may_be_two(node, began + kTwoMachines + 2 * kHeartbeat));
  hear(node, protocol::Health{.boot_id = "two", .sequence = ++sequence}, began + kTwoMachines);
  EXPECT_FALSE(node.doubled);

  both(began + kTwoMachines);
  EXPECT_TRUE(node.doubled);
}

TEST_F(FleetTest, AHelloThatNobodyAnsweredIsSaidAgainAndItsSamplesCount) {
  hear(node, protocol::Health{.boot_id = "one", .sequence = 1}, at(1));
  hear(node, protocol::Hello{.boot_id = "one"}, at(2));
  hear(node, protocol::Health{.boot_id = "one", .sequence = 2}, at(2));
  EXPECT_EQ(node.samples, 2U) << "`skep down` waits for them before it says a word";
  node.sent.emplace();
  hear(node, protocol::Hello{.boot_id = "one"}, at(3));
  EXPECT_EQ(node.samples, 0U) << "an agent that was told its goal begins anew";
}

TEST_F(FleetTest, ANewLifeOfTheAgentObeysNothingThoughItsHelloGotLost) {
  hear(node, protocol::Health{.boot_id = "one", .sequence = 10, .goal = 5}, at(1));
  EXPECT_EQ(node.heard_goal, 5U);
  hear(node, protocol::Health{.boot_id = "one", .sequence = 20, .goal = 0}, at(2));
  EXPECT_EQ(node.heard_goal, 0U);
  hear(node, protocol::Health{.boot_id = "one", .sequence = 9, .goal = 5}, at(3));
  EXPECT_EQ(node.heard_goal, 0U);
}

TEST_F(FleetTest, DownIsNotStuckAtWhatAnEarlierGoalWasRefused) {
  hear(node, report("partition", Stage::Prepared, RoomState::Refused), at(1));
  EXPECT_THAT(stuck(node, at(2)).value().message, testing::StartsWith("partition"));
  node.down_goal = 6;
  EXPECT_FALSE(stuck(node, at(2)));
}

TEST_F(FleetTest, WhatFailedInAFormerRunIsNotTheReasonNow) {
  hear(node, report("settings", Stage::Serving, RoomState::Failed), at(1));
  hear(node, report("galera", Stage::Serving, RoomState::Waiting), at(2));
  EXPECT_EQ(hindered(node)->report.room.value, "settings");
  // The room before it waits, so that nobody has come to it since.
  node.first_goal = 6;
  node.first_sent = at(100);
  hear(node, report("galera", Stage::Serving, RoomState::Waiting, 6), at(101));
  EXPECT_EQ(hindered(node)->report.room.value, "galera");
  EXPECT_FALSE(stuck(node, at(500)));
  hear(node, report("settings", Stage::Serving, RoomState::Failed, 6), at(501));
  EXPECT_THAT(stuck(node, at(900)).value().message, testing::StartsWith("settings"));
}

TEST_F(FleetTest, WhatARoomTriesBetweenItsWaitsDoesNotBeginThemAnew) {
  hear(node, report("swarm", Stage::Swarmed, RoomState::Waiting), at(1));
  hear(node, report("swarm", Stage::Swarmed, RoomState::Working), at(121));
  hear(node, report("swarm", Stage::Swarmed, RoomState::Waiting), at(122));
  EXPECT_EQ(node.room("swarm")->waiting_since, at(1));

  hear(node, report("swarm", Stage::Swarmed, RoomState::Proved), at(130));
  EXPECT_FALSE(node.room("swarm")->waiting_since);
}

TEST_F(FleetTest, CountsEachChangeOnce) {
  auto works = report("engine", Stage::Prepared, RoomState::Working);
  works.changes = {"install docker.io"};
  hear(node, works, at(1));
  works.changes = {"install docker.io", "write daemon.json"};
  works.state = RoomState::Proved;
  hear(node, works, at(2));
  hear(node, works, at(3));

  EXPECT_EQ(node.room("engine")->changes, 2U);
}

TEST_F(FleetTest, ANodeThatLacksOnlyAnotherImageServesAndIsNotAsWanted) {
  hear(node, report("position", Stage::Prepared, RoomState::Proved), at(1));
  hear(node, report("consul", Stage::Quorate, RoomState::Proved), at(1));
  hear(node, report("swarm", Stage::Swarmed, RoomState::Proved), at(1));
  hear(node, report("network", Stage::Networked, RoomState::Proved), at(1));
  hear(node, report("galera", Stage::Serving, RoomState::Proved), at(1));
  hear(node, report("settings", Stage::Serving, RoomState::Failed), at(2));
  EXPECT_EQ(stage_since(node, 0), Stage::Serving);
  EXPECT_EQ(stage_of(node, true), Stage::Networked);
}

TEST_F(FleetTest, ARoomThatFailsForLongIsWhereItStops) {
  for (int tries = 0; tries < 6; ++tries) {
    hear(node, report("packages", Stage::Prepared, RoomState::Failed), at(1 + tries));
    hear(node, report("packages", Stage::Prepared, RoomState::Working), at(1 + tries));
  }
  EXPECT_FALSE(stuck(node, at(10)));
  EXPECT_TRUE(stuck(node, at(1) + kFailedPatience + Duration(1)));
}

TEST_F(FleetTest, OneThatIsGivenUpInTheMiddleOfATryIsToldByItsFailure) {
  auto failed = report("time", Stage::Prepared, RoomState::Failed);
  failed.words = "timedatectl: no end in 10 s";
  auto tries = report("time", Stage::Prepared, RoomState::Working);
  tries.words = "look";
  hear(node, failed, at(1));
  hear(node, tries, at(2));
  EXPECT_EQ(stuck(node, at(2) + kFailedSlowly).value().message,
            "time: timedatectl: no end in 10 s");

  hear(node, report("time", Stage::Prepared, RoomState::Proved), at(3));
  hear(node, tries, at(4));
  EXPECT_EQ(node.rooms.at("time").trouble().words, "look") << "what was overcome is not told again";
}

TEST_F(FleetTest, FewFailuresInALongTimeAreTriesThatTakeLong) {
  hear(node, report("galera", Stage::Serving, RoomState::Failed), at(1));
  hear(node, report("galera", Stage::Serving, RoomState::Working), at(2));
  EXPECT_FALSE(stuck(node, at(1) + kFailedPatience + Duration(1))) << "its engine is restarted";
  EXPECT_TRUE(stuck(node, at(1) + kFailedSlowly + Duration(1)));
}

TEST_F(FleetTest, WhatCameToStandBeganAnew) {
  for (int tries = 0; tries < 6; ++tries) {
    hear(node, report("galera", Stage::Serving, RoomState::Failed), at(1));
    hear(node, report("galera", Stage::Serving, RoomState::Working), at(1));
  }
  hear(node, report("galera", Stage::Serving, RoomState::Proved), at(2));
  hear(node, report("galera", Stage::Serving, RoomState::Failed), at(3));
  EXPECT_FALSE(stuck(node, at(3) + kFailedPatience + Duration(1)));
}

TEST_F(FleetTest, AShortWaitBetweenTwoFailuresIsAPartOfThem) {
  for (int second = 0; second <= 100; second += 20) {
    hear(node, report("galera", Stage::Serving, RoomState::Failed), at(second));
    hear(node, report("galera", Stage::Serving, RoomState::Waiting), at(second + 5));
  }
  EXPECT_THAT(stuck(node, at(110)).value().message, testing::StartsWith("galera"));
  EXPECT_FALSE(stuck(node, at(150))) << "by then it waits, and may be taking a copy";
}

TEST_F(FleetTest, WhatANodeInventsIsBounded) {
  for (int i = 0; i < 1'000; ++i) {
    hear(node, report("room" + std::to_string(i), Stage::Prepared, RoomState::Proved), at(1));
  }
  EXPECT_EQ(node.rooms.size(), kRoomsMax);
}

TEST(RetryTest, DoublesToItsLimitAndDiffersByName) {
  EXPECT_GE(wait_before(1, "sw1"), Duration(500));
  EXPECT_LE(wait_before(1, "sw1"), Duration(625));
  EXPECT_LE(wait_before(100, "sw1"), Duration(37'500));
  EXPECT_GE(wait_before(100, "sw1"), Duration(30'000));
  EXPECT_NE(wait_before(3, "sw1"), wait_before(3, "sw2"));
}

TEST(ServingTest, NeedsTheSizeOfWhatRunsAndNeitherLagNorAnotherHistory) {
  Fleet fleet;
  for (const char* name : {"sw1", "sw2"}) {
    NodeState node;
    node.name = NodeId(name);
    node.phase = Phase::Speaking;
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
  const auto why = [&] { return not_serving(first, membership(fleet, "uuid"), "uuid"); };
  EXPECT_EQ(why(), "");

  first.health->galera.size = 1;
  EXPECT_EQ(why(), "size 1 of 2");
  // The other is lost to us: whether it is in the view is not known, and not asked.
  fleet.nodes[1].phase = Phase::Lost;
  EXPECT_EQ(why(), "");
  first.health->galera.state_uuid = "other";
  EXPECT_NE(why(), "");
}

class CriticalPathTest : public testing::Test {
 protected:
  void event(int second, const char* node, const char* room, EventKind kind) {
    events.push_back({.at = began + std::chrono::seconds(second),
                      .node = NodeId(node),
                      .room = room,
                      .kind = kind});
  }
  static std::vector<std::string> names(const std::vector<Span>& spans) {
    std::vector<std::string> all;
    for (const Span& span : spans) {
      const std::string prefix = span.node.empty() ? "" : span.node.value + " ";
      all.push_back(prefix + std::string(to_string(span.what)));
    }
    return all;
  }
  Utc began{Duration(1'790'000'000'000)};
  std::vector<LedgerEvent> events;
};

TEST_F(CriticalPathTest, GoesThroughWhoEndedTheWait) {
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

  const NodeSpans bars = spans(events, began, began + std::chrono::seconds(47));

  EXPECT_THAT(names(bars.at(NodeId("sw1"))), ElementsAre("boot", "packages", "waiting", "consul"));
  EXPECT_THAT(names(critical_path(bars)), ElementsAre("sw2 boot", "sw2 packages", "sw1 consul"));
}

TEST_F(CriticalPathTest, AnAgentThatSpokeBeforeIsInstalledOnceThatIsDone) {
  event(1, "sw1", "", EventKind::AgentConnected);
  event(2, "sw1", "", EventKind::InstallStarted);
  event(5, "sw1", "", EventKind::AgentInstalled);
  event(5, "sw1", "engine", EventKind::ReconcilerStarted);
  event(9, "sw1", "engine", EventKind::ReconcilerReady);

  const NodeSpans bars = spans(events, began, began + std::chrono::seconds(60));

  EXPECT_THAT(names(bars.at(NodeId("sw1"))), ElementsAre("install", "docker"));
  EXPECT_EQ(bars.at(NodeId("sw1")).front().to, std::chrono::seconds(5));
}

TEST_F(CriticalPathTest, EarlierRunsTellHowLongItGoesOn) {
  EXPECT_FALSE(still_to_go({}, {NodeId("sw1")}, {}, Duration(0)));
  const std::map<std::string, Duration> earlier{{"boot", Duration(10'000)},
                                                {"packages", Duration(30'000)},
                                                {"bootstrap", Duration(8'000)},
                                                {"join", Duration(5'000)}};
  EXPECT_EQ(still_to_go({}, {NodeId("sw1"), NodeId("sw2")}, earlier, Duration(0)),
            Duration(40'000 + 8'000 + 5'000));
}

}  // namespace fleet_test
}  // namespace skep::coordinator
