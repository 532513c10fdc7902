// Verdicts: samples go in with their times, words come out.

#include "coordinator/health/watch.h"

#include <gmock/gmock.h>

#include <algorithm>

#include "coordinator/health/agreement.h"
#include "coordinator/health/limits.h"
#include "coordinator/health/member.h"
#include "coordinator/health/quorum.h"
#include "coordinator/health/trend.h"
#include "coordinator/model/condition.h"
#include "coordinator/model/limits.h"
#include "coordinator/policy/plan_recover.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace watch_test {

using std::chrono::hours;
using std::chrono::minutes;
using std::chrono::seconds;
using testing::HasSubstr;

constexpr const char* kUuid = "6f1d2c3a-7b1e-11f0-9d55-02420a4e000b";

class WatchTest : public testing::Test {
 protected:
  WatchTest() {
    record.apply(Put{{{fact::kQuorateGate, 1U},
                      {fact::kBootstrapGate, 1U},
                      {fact::kIncarnation, 1U},
                      {fact::kSwarmId, "s"},
                      {fact::kStateUuid, kUuid},
                      {fact::kHighestSeqno, 100},
                      {fact::kMember.of(NodeId("sw1")), 1U},
                      {fact::kMember.of(NodeId("sw2")), 1U},
                      {fact::kMember.of(NodeId("sw3")), 1U}}});
    fleet = make_fleet(config, now.tick);
    for (NodeState& node : fleet.nodes) {
      node.phase = Phase::Speaking;
      samples[node.name] = well(node.name.value);
    }
    tell_all();
  }

  static protocol::Health well(const std::string& node) {
    protocol::Health health{.boot_id = "b", .stage = protocol::Stage::Serving};
    health.galera = {.container_running = true,
                     .answered = true,
                     .state = "Synced",
                     .cluster_status = "Primary",
                     .state_uuid = kUuid,
                     .size = 3,
                     .last_committed = 100,
                     .ready = true,
                     .view = 7};
    health.consul_role = protocol::ConsulRole::Voter;
    health.consul_leader = node == "sw1";
    health.swarm_role = protocol::SwarmRole::Manager;
    health.swarm_leader = node == "sw1";
    health.good_samples = 2;
    return health;
  }

  protocol::GaleraSample& member(int number) { return samples[node(number)].galera; }
  protocol::Health& health(int number) { return samples[node(number)]; }

  void tell(int number) {
    NodeState& state = *fleet.find(node(number));
    protocol::Health& sample = health(number);
    ++sample.sequence;
    hear(state, sample, now.tick);
    watch.take(state, record, now);
  }
  void tell_all() {
    for (int i = 1; i <= 3; ++i) tell(i);
    look();
  }
  void look() { watch.look({config, request, record, fleet, now}); }

  /// Every member is heard every 2 s.
  void pass(Duration time) {
    for (const Tick end = now.tick + time; now.tick < end;) {
      now.tick += kHeartbeat;
      now.utc += kHeartbeat;
      tell_all();
    }
  }

  Verdict of(int number) const { return watch.of(*fleet.find(node(number)), now.tick); }
  Verdict cluster() const { return watch.of_cluster(fleet, now.tick); }

  Config config = three_nodes();
  Request request;
  Record record;
  Fleet fleet;
  std::map<NodeId, protocol::Health> samples;
  Now now{Tick(hours(5)), Utc(hours(24 * 365 * 56))};
  Watch watch;
};

TEST_F(WatchTest, IsWellWhereAllIs) {
  pass(minutes(20));

  EXPECT_EQ(cluster().severity, Severity::Ok) << cluster().words;
  EXPECT_EQ(of(1).severity, Severity::Ok);
  EXPECT_EQ(of(1).age, Duration{0});
}

// What it told before it was away says nothing of it now.
TEST_F(WatchTest, AMemberIsNotWellBeforeItIsLookedAtAgain) {
  NodeState& state = *fleet.find(node(2));
  hear(state, protocol::Hello{.node = node(2), .boot_id = "c"}, now.tick);
  look();
  EXPECT_EQ(of(2).severity, Severity::Info);
  EXPECT_THAT(of(2).words, HasSubstr("was not looked at since its agent spoke"));
  health(2).boot_id = "c";
  tell_all();
  EXPECT_EQ(of(2).severity, Severity::Ok) << of(2).words;

  state.phase = Phase::Enrolled;
  state.phase_words = "its agent is installed";
  look();
  EXPECT_EQ(of(2).severity, Severity::Info);
  EXPECT_THAT(of(2).words, HasSubstr("has not spoken yet: its agent is installed"));
}

TEST_F(WatchTest, AMemberThatIsGoneWarnsAtOnceAndIsCriticalWhenItStaysAway) {
  member(2).container_running = false;
  member(2).answered = false;
  tell_all();
  EXPECT_EQ(of(2).severity, Severity::Warning);
  EXPECT_EQ(of(2).words, "sw2: its database does not run");

  pass(kGoneCritical);
  EXPECT_EQ(of(2).severity, Severity::Critical);
  EXPECT_EQ(of(2).lasts, kGoneCritical);
  EXPECT_EQ(of(1).severity, Severity::Ok);
  EXPECT_EQ(cluster().severity, Severity::Critical);
}

TEST_F(WatchTest, NonPrimaryIsCriticalAfterOneMoreLook) {
  member(3).cluster_status = "non-Primary";
  tell_all();
  EXPECT_LT(of(3).severity, Severity::Critical);
  pass(kOneRecheck);
  EXPECT_EQ(of(3).severity, Severity::Critical);
  EXPECT_EQ(of(3).words, "sw3: its component is non-Primary");
}

TEST_F(WatchTest, AJoinerThatSaysNonPrimaryHasTheTimeOfATransfer) {
  member(3).state = "Joining: receiving State Transfer";
  member(3).cluster_status = "non-Primary";
  member(3).ready = false;
  tell_all();
  pass(2 * kNotReady);
  EXPECT_LT(of(3).severity, Severity::Critical);
  EXPECT_THAT(of(3).words, HasSubstr("its member is Joining"));
  pass(kTransferLongest);
  EXPECT_EQ(of(3).severity, Severity::Critical);
}

TEST_F(WatchTest, AJoinerMayNameNoHistoryYetAndOneThatIsSyncedMust) {
  member(3).state = "Joining: receiving State Transfer";
  member(3).state_uuid = "";
  tell_all();
  EXPECT_LT(of(3).severity, Severity::Warning);
  member(3).state = "Synced";
  tell_all();
  EXPECT_EQ(of(3).severity, Severity::Critical);
}

TEST_F(WatchTest, AnotherHistoryIsCriticalAtOnce) {
  member(3).state_uuid = "00000000-0000-0000-0000-000000000000";
  tell_all();
  EXPECT_EQ(of(3).severity, Severity::Critical);
  EXPECT_THAT(of(3).words, HasSubstr("is not the pinned"));
}

TEST_F(WatchTest, LosingTheMajorityIsCriticalAfterOneMoreLookAndOneMemberWarnsAfterHalfAMinute) {
  // Who gives a copy answers clients all the same.
  member(1).state = "Donor/Desynced";
  pass(2 * kSizeWarns);
  EXPECT_LT(cluster().severity, Severity::Warning);
  // Under way, as its files say.
  member(1) = {.container_running = true,
               .phase = protocol::GaleraPhase::Sst,
               .transfer = {.under_way = true, .bytes = mib(312), .still = seconds(2)}};
  pass(kSizeWarns);
  EXPECT_EQ(cluster().severity, Severity::Info);
  pass(kHeartbeat);
  EXPECT_EQ(cluster().severity, Severity::Warning);
  EXPECT_THAT(cluster().words, HasSubstr("2 of 3 members serve"));

  member(2).cluster_status = member(3).cluster_status = "non-Primary";
  pass(2 * kHeartbeat);
  EXPECT_EQ(cluster().severity, Severity::Critical);
}

TEST_F(WatchTest, ATransferLivesAsLongAsItsFilesGrow) {
  member(2) = {.container_running = true,
               .phase = protocol::GaleraPhase::Sst,
               .transfer = {.under_way = true, .bytes = mib(312), .still = seconds(2)}};
  pass(minutes(40));
  EXPECT_EQ(of(2).severity, Severity::Info);
  EXPECT_EQ(of(2).words, "sw2: receives the data: 312 MiB, which grew 2 s ago");

  member(2).transfer.still = kTransferStill;
  pass(kHeartbeat);
  EXPECT_EQ(of(2).severity, Severity::Warning);
  EXPECT_THAT(of(2).words, HasSubstr("has stood still at 312 MiB for 300 s"));
}

TEST_F(WatchTest, SilenceWithoutATransferIsNoLife) {
  member(2) = {.container_running = true, .phase = protocol::GaleraPhase::Starting};
  pass(kSilentWarns);
  EXPECT_EQ(of(2).severity, Severity::Info);
  pass(kHeartbeat);
  EXPECT_EQ(of(2).severity, Severity::Warning);
  EXPECT_EQ(of(2).words, "sw2: its database runs and does not answer (starts)");
}

// Its agent's samples go on, with what was seen before its disk hung.
TEST_F(WatchTest, AMemberThatIsNotLookedAtAnyMoreIsNotCalledWell) {
  health(2).age = kLookOld;
  tell_all();
  EXPECT_EQ(of(2).severity, Severity::Ok) << of(2).words;
  health(2).age += kHeartbeat;
  tell_all();
  EXPECT_EQ(of(2).severity, Severity::Warning);
  EXPECT_THAT(of(2).words, HasSubstr("cannot look at its database"));
  pass(kLookOld);
  EXPECT_EQ(of(2).severity, Severity::Critical);
}

// galera.md 10.5: the laggard alone is Primary, ready, with the right UUID, without the rows.
TEST_F(WatchTest, RowsThatAreGoneAreSeenAtTheFirstLookAfterTheRestartAndNotForgotten) {
  for (int i = 1; i <= 3; ++i) member(i) = {.container_running = true};
  tell_all();
  member(3) = well("sw3").galera;
  member(3).size = 1;
  member(3).last_committed = 91;
  tell_all();

  const Verdict verdict = cluster();
  EXPECT_EQ(verdict.severity, Severity::Critical);
  EXPECT_THAT(verdict.words, HasSubstr("sw3 came back as Primary at 91, and 100 was committed"));

  member(3).last_committed = 5'000;
  record.apply(Put{{{fact::kHighestSeqno, 5000}}});
  pass(minutes(1));
  EXPECT_THAT(cluster().words, HasSubstr("rows are lost"));
}

TEST_F(WatchTest, RowsThatAreGoneWhileOneIsSilentStayAsSoonAsAllAreHeard) {
  for (int i = 1; i <= 3; ++i) member(i) = {.container_running = true};
  tell_all();
  fleet.find(node(1))->phase = Phase::Lost;
  member(3) = well("sw3").galera;
  member(3).last_committed = 91;
  pass(2 * kCausalHolds);
  EXPECT_TRUE(std::ranges::any_of(cluster().remarks, [](const Remark& one) {
    return one.reason == Reason::CommittedRowsLost && one.severity == Severity::Critical;
  }));

  fleet.find(node(1))->phase = Phase::Speaking;
  const auto grave = watch.look({config, request, record, fleet, now});
  EXPECT_TRUE(std::ranges::any_of(grave, &Condition::stays));
}

TEST_F(WatchTest, AMemberThatComesBackBehindOneThatStayedHasLostNothing) {
  member(2) = {.container_running = true};
  tell_all();
  member(2) = well("sw2").galera;
  member(2).last_committed = 99;  // its apply queue
  tell_all();
  EXPECT_EQ(cluster().severity, Severity::Ok) << cluster().words;
}

// The record of a watch that ended under load is younger than the first looks of the next one.
TEST_F(WatchTest, WhoFollowedAMemberWithAllRowsHasLostNoneWhenThatOneIsAway) {
  watch = Watch{};
  member(1).last_committed = member(2).last_committed = 97;
  tell_all();
  member(1).last_committed = member(2).last_committed = 5'000;
  member(3) = {.container_running = true};
  pass(minutes(1));
  EXPECT_TRUE(std::ranges::none_of(cluster().remarks, [](const Remark& one) {
    return one.reason == Reason::CommittedRowsLost;
  })) << cluster().words;
}

TEST_F(WatchTest, LooksThatAreOlderThanTheRecordSayNothingOfRowsAndTheNextOnesDo) {
  for (const std::int64_t next : {100, 97}) {
    watch = Watch{};
    for (int i = 1; i <= 3; ++i) {
      member(i).last_committed = 97;
      health(i).age = seconds(1);
    }
    tell_all();
    EXPECT_EQ(cluster().severity, Severity::Ok) << cluster().words;
    for (int i = 1; i <= 3; ++i) member(i).last_committed = next;
    pass(kHeartbeat);
    EXPECT_EQ(cluster().severity, next < 100 ? Severity::Critical : Severity::Ok);
  }
}

// galera.md 10.6: all Synced, Primary, size 3, the right UUID, and other rows on one of them.
TEST_F(WatchTest, MembersThatDifferInSilenceAreSeenByTheSentinel) {
  for (int i = 1; i <= 3; ++i) {
    member(i).sentinel = {.beat = 40, .rows = 40, .digest = "aa", .committed = 100};
  }
  pass(minutes(1));
  EXPECT_EQ(cluster().severity, Severity::Ok) << cluster().words;

  member(3).sentinel->rows = 35;
  member(3).sentinel->digest = "bb";
  tell_all();
  EXPECT_EQ(cluster().severity, Severity::Critical);
  EXPECT_EQ(cluster().words,
            "members differ in silence: sw1 has 40 rows, digest aa; sw3 has 35 rows, digest bb");
}

TEST_F(WatchTest, ReadingsOfDifferentRowsAreNotHeldAgainstEachOther) {
  member(1).sentinel = {.beat = 41, .rows = 41, .digest = "aa", .committed = 100};
  member(2).sentinel = {.beat = 40, .rows = 40, .digest = "bb", .committed = 100};
  member(3).sentinel = {.beat = 41, .rows = 41, .digest = "aa", .committed = 100};
  tell_all();
  EXPECT_EQ(cluster().severity, Severity::Ok) << cluster().words;
}

TEST_F(WatchTest, ACausalReadingBelowWhatAnotherHadCommittedBeforeIsTold) {
  member(3).sentinel = {.beat = 1, .rows = 1, .digest = "a", .committed = 96};
  pass(kCausalHolds - kHeartbeat);
  EXPECT_EQ(cluster().severity, Severity::Warning);
  EXPECT_THAT(cluster().words, HasSubstr("sw3 is at 96 after a causal wait, while"));
  pass(2 * kHeartbeat);
  EXPECT_EQ(cluster().severity, Severity::Critical);
}

TEST_F(WatchTest, ACausalReadingUnderLoadIsNotBehindWhatWasCommittedLater) {
  for (int round = 0; round < 60; ++round) {
    for (int i = 1; i <= 3; ++i) {
      member(i).last_committed += 20'000;
      member(i).sentinel = {.beat = 1,
                            .rows = 1,
                            .digest = "a",
                            .committed = member(i).last_committed - 60'000,
                            .age = seconds(7)};
    }
    pass(kHeartbeat);
    EXPECT_LE(cluster().severity, Severity::Info) << cluster().words;
  }
}

TEST_F(WatchTest, WhatTheAgentFoundWrongWithAStartIsAFaultInItself) {
  member(2).fault = "a start position stands in its container's arguments";
  tell_all();
  EXPECT_EQ(of(2).severity, Severity::Critical);
  EXPECT_THAT(of(2).words, HasSubstr("start position"));
}

TEST_F(WatchTest, FlowControlIsAShareOfTheTimeNotASpike) {
  pass(minutes(5));
  member(1).load.paused_ns += 2'000'000'000;  // 2 s once: a view change
  pass(minutes(1));
  EXPECT_EQ(of(1).severity, Severity::Ok) << of(1).words;
  for (int i = 0; i < 150; ++i) {
    member(1).load.paused_ns += 100'000'000;  // 5 %
    pass(kHeartbeat);
  }
  EXPECT_EQ(of(1).severity, Severity::Warning);
  EXPECT_THAT(of(1).words, HasSubstr("flow control paused it 5."));
}

TEST_F(WatchTest, CountersThatBeginAnewAreNoNegativeShare) {
  member(1).load = {.paused_ns = 900'000'000'000, .conflicts = 90, .write_sets = 100'000};
  pass(minutes(5));
  member(1).load = {};
  pass(minutes(2));
  EXPECT_EQ(of(1).severity, Severity::Ok) << of(1).words;
}

TEST_F(WatchTest, ALongQueueCountsOnlyWhileItGrowsOrHolds) {
  member(1).load.receive_queue = 4'439;  // right after a transfer (galera.md 6.2)
  pass(minutes(2));
  EXPECT_EQ(of(1).severity, Severity::Info);
  for (int i = 0; i < 40; ++i) {
    member(1).load.receive_queue += 10;
    pass(kHeartbeat);
  }
  EXPECT_EQ(of(1).severity, Severity::Critical);
}

TEST_F(WatchTest, ADonorMayFallBehindForMinutesAndThenWarns) {
  member(1).state = "Donor/Desynced";
  member(1).load.receive_queue = 4'439;
  pass(kTrendWindow);
  EXPECT_EQ(of(1).severity, Severity::Info);
  pass(kHeartbeat);
  EXPECT_EQ(of(1).severity, Severity::Warning);
  EXPECT_EQ(of(1).words, "sw1: 4439 write sets wait to be applied while it is Donor/Desynced");
}

TEST_F(WatchTest, TellsTheHourInWhichAVolumeWillBeFull) {
  health(1).volumes["mysql"] = {.size = gib(100), .used = gib(40)};
  for (int i = 0; i < 600; ++i) {  // 3 GiB in 20 minutes: 20 / 3 hours to go
    health(1).volumes["mysql"].used.count += gib(3).count / 600;
    pass(kHeartbeat);
  }
  EXPECT_EQ(of(1).severity, Severity::Warning);
  EXPECT_THAT(of(1).words, HasSubstr("volume mysql fills up and will be full by "));
  EXPECT_THAT(of(1).words, HasSubstr(rfc3339(now.utc + hours(7)).substr(0, 10)));

  health(1).disk_percent["mysql"] = 96;
  pass(kHeartbeat);
  EXPECT_EQ(of(1).words, "sw1: volume mysql is 96 % full");
}

TEST_F(WatchTest, AClockThatNobodyKeepsIsTold) {
  RoomSeen& time = fleet.find(node(1))->rooms["time"];
  time.report.state = protocol::RoomState::Proved;
  time.report.found.time.offset = Duration(0);
  pass(hours(1));
  EXPECT_EQ(of(1).severity, Severity::Ok) << of(1).words;
  time.report.found.time.offset.reset();
  pass(hours(1));
  EXPECT_EQ(of(1).severity, Severity::Warning);
  EXPECT_THAT(of(1).words, HasSubstr("no time server answers"));
}

TEST_F(WatchTest, AVolumeThatDoesNotGrowIsNeverFull) {
  health(1).volumes["mysql"] = {.size = gib(100), .used = gib(84)};
  pass(hours(2));
  EXPECT_EQ(of(1).severity, Severity::Ok) << of(1).words;
}

TEST_F(WatchTest, ALostVoterWarnsAndALostMajorityOfConsulIsCritical) {
  health(3).consul_role = protocol::ConsulRole::None;
  health(3).consul_leader = false;
  pass(kRolesWarn + kHeartbeat);
  EXPECT_EQ(cluster().severity, Severity::Warning);
  EXPECT_EQ(cluster().words, "Consul voters: 2 of 3, missing sw3");
  health(1).consul_role = protocol::ConsulRole::None;
  health(1).consul_leader = false;
  pass(kRolesCritical + kHeartbeat);
  EXPECT_EQ(cluster().severity, Severity::Critical);
  EXPECT_EQ(cluster().words, "Consul voters: 1 of 3, no majority; missing sw1 sw3");
}

TEST_F(WatchTest, ConsulWithoutALeaderIsCriticalAndOneThatChangesOftenWarns) {
  health(1).consul_role = protocol::ConsulRole::Voter;
  health(1).consul_leader = false;
  pass(kRolesCritical + kHeartbeat);
  EXPECT_EQ(cluster().words, "Consul voters: no leader");
  EXPECT_EQ(cluster().severity, Severity::Critical);
  for (const int leader : {2, 3, 1}) {
    for (int i = 1; i <= 3; ++i) health(i).consul_leader = i == leader;
    pass(kHeartbeat);
  }
  EXPECT_EQ(cluster().severity, Severity::Warning);
  EXPECT_THAT(cluster().words, HasSubstr("leader changed 3 times"));
}

// Its agent asks every 10 s: one restart of Consul was told as ten changes.
TEST_F(WatchTest, AFormerLeaderWhoseRoleIsOldMakesOneChangeOfLeaderNoMore) {
  health(2).consul_role = protocol::ConsulRole::Voter;
  health(2).consul_leader = true;
  pass(seconds(10));
  health(1).consul_role = protocol::ConsulRole::Voter;
  health(1).consul_leader = false;
  pass(seconds(10));
  EXPECT_EQ(cluster().severity, Severity::Ok) << cluster().words;
}

TEST_F(WatchTest, ALeaderWhoseAgentAloneIsSilentIsNotCalledMissing) {
  fleet.find(node(1))->phase = Phase::Lost;
  pass(2 * kSwarmLeader);
  EXPECT_TRUE(std::ranges::none_of(cluster().remarks, [](const Remark& one) {
    return one.reason == Reason::ConsulNoLeader || one.reason == Reason::SwarmNoLeader;
  })) << cluster().words;
}

TEST_F(WatchTest, ALeaderMayBeOnANodeThatTheYamlLacks) {
  health(1).swarm_role = protocol::SwarmRole::Manager;
  health(1).swarm_leader = false;
  pass(2 * kSwarmLeader);
  EXPECT_THAT(cluster().words, HasSubstr("no leader"));
  record.apply(Put{{{fact::kAgentKey.of(NodeId("sw4")), "its key"}}});
  look();
  EXPECT_EQ(cluster().severity, Severity::Ok) << cluster().words;
}

TEST_F(WatchTest, AManagerThatIsLostWarns) {
  health(2).swarm_role = protocol::SwarmRole::None;
  health(2).swarm_leader = false;
  pass(kRolesWarn + kHeartbeat);
  EXPECT_EQ(cluster().words, "swarm managers: 2 of 3, missing sw2");
}

TEST_F(WatchTest, AnEngineThatAnswersAndStartsNothingIsCritical) {
  health(2).engine_fault = "3 starts in a row came to nothing: timed out";
  tell_all();
  EXPECT_EQ(of(2).severity, Severity::Critical);
  EXPECT_THAT(of(2).words, HasSubstr("answers and starts nothing"));
}

// Half a minute after its restart somebody was woken for an engine that answered again.
TEST_F(WatchTest, OneLookThatAnEngineMissedIsNoTroubleYet) {
  health(2).engine_answers = false;
  pass(seconds(30));
  EXPECT_EQ(of(2).severity, Severity::Info);
  pass(seconds(10));
  EXPECT_EQ(of(2).severity, Severity::Warning);
  pass(seconds(30));
  EXPECT_EQ(of(2).severity, Severity::Critical);
}

TEST_F(WatchTest, ACertificateWarnsAMonthBeforeItsEndAndIsCriticalAWeekBefore) {
  const auto until = now.utc + hours(24 * 31);
  record.apply(Put{{{fact::kCertificateExpiry.of(NodeId("sw1")), until}}});
  tell_all();
  EXPECT_EQ(of(1).severity, Severity::Ok);
  now.utc += hours(48);
  tell_all();
  EXPECT_EQ(of(1).severity, Severity::Warning);
  now.utc += hours(24 * 24);
  tell_all();
  EXPECT_EQ(of(1).severity, Severity::Critical);
  EXPECT_THAT(of(1).words, HasSubstr("its certificate expires on " + rfc3339(until).substr(0, 10)));
}

TEST_F(WatchTest, ASilentAgentIsToldAtOnceAndItsOldFiguresAreNotJudged) {
  member(2).cluster_status = "non-Primary";
  fleet.find(node(2))->phase = Phase::Lost;
  look();
  ASSERT_EQ(of(2).remarks.size(), 1U);
  EXPECT_THAT(of(2).words, HasSubstr("its agent is silent"));
  EXPECT_EQ(of(2).severity, Severity::Warning);
}

TEST_F(WatchTest, AnAgentThatRefusesIsNotCalledWell) {
  fleet.find(node(2))->phase = Phase::Refused;
  fleet.find(node(2))->refused =
      Error{Code::Refused, "its agent refuses: the goal could not be stored: no space left"};
  look();
  EXPECT_THAT(of(2).words, HasSubstr("no space left"));
  EXPECT_EQ(of(2).severity, Severity::Critical);
}

TEST_F(WatchTest, ARecoveryThatServesNobodyYetIsNotCalledWell) {
  const Situation all_are_back{config, request, record, fleet, now};
  request.aim = Aim::Recover;
  for (int i = 1; i <= 3; ++i) member(i) = {};
  pass(minutes(1));
  const auto begun = begin_recovery(all_are_back);
  ASSERT_TRUE(begun);
  for (const auto& entry : begun->entries) record.apply(entry);
  pass(minutes(1));
  EXPECT_EQ(cluster().severity, Severity::Critical);
  EXPECT_EQ(cluster().words, "Galera: no member serves");

  // Until the last of them is back.
  record.apply(Put{{{fact::kBootstrapGate, 1U},
                    {fact::kMember.of(NodeId("sw1")), 1U},
                    {fact::kMemberBeforeRecovery.of(NodeId("sw1")), kUnset}}});
  member(1) = well("sw1").galera;
  pass(minutes(1));
  EXPECT_THAT(cluster().words, HasSubstr("1 of 3 members"));
}

TEST_F(WatchTest, NothingIsExpectedOfAClusterThatIsTakenDown) {
  record.apply(Put{{{fact::kDown, DownState::Done}}});
  for (int i = 1; i <= 3; ++i) health(i) = {.boot_id = "b"};
  pass(minutes(2));
  EXPECT_EQ(cluster().severity, Severity::Ok) << cluster().words;
}

TEST_F(WatchTest, ANodesOwnWordsAreCut) {
  member(2).fault = std::string(60'000, 'x');
  tell_all();
  EXPECT_LE(of(2).words.size(), kConditionWords + 8);
}

TEST_F(WatchTest, SetAsideDataIsCriticalUntilTheDirectoryIsGone) {
  health(2).set_aside = {{.path = "/opt/mysql/inconsistent.1-r.m", .table = "r.m"}};
  tell(2);
  const auto raised = watch.look({config, request, record, fleet, now});
  ASSERT_EQ(raised.size(), 1U);
  EXPECT_EQ(raised[0].reason, Reason::InconsistentDataSetAside);
  EXPECT_THAT(raised[0].words, HasSubstr("table r.m"));
  EXPECT_THAT(raised[0].words, HasSubstr("skep ssh sw2 -- rm -r /opt/mysql/inconsistent.1-r.m`"));
  pass(minutes(10));
  EXPECT_EQ(of(2).severity, Severity::Critical);
  health(2).set_aside.clear();
  pass(minutes(1));
  EXPECT_EQ(of(2).severity, Severity::Ok);
}

}  // namespace watch_test
}  // namespace skep::coordinator
