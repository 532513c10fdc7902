// The core beside a member: health, permits, the highest position, the log's word.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "agent/clients/server_state.h"
#include "agent/core/core.h"
#include "agent/effects/answers.h"
#include "agent/health/sentinel.h"
#include "protocol/codec.h"
#include "protocol/state_file.h"
#include "tests/unit/agent/core/scripted_node.h"

namespace skep::agent {
namespace member_test {

using namespace std::chrono_literals;
using protocol::Assign;
using protocol::Health;
using protocol::LogLines;
using protocol::LogWanted;
using protocol::Permit;
using protocol::Refusal;
using protocol::RoomState;
using protocol::Stage;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;
using testing::Pair;
using testing::UnorderedElementsAre;

const std::string kUuid = "6f1d2c3a-7b1e-11f0-9d55-0242ac110002";

class MemberTest : public testing::Test {
 protected:
  ScriptedNode node;

  void SetUp() override {
    for (const auto& room : node.rooms) node.stands[room.name] = "stands";
    node.start();
    node.connect();
  }

  Assign serving(GoalNumber number) const {
    Assign assign = node.goal(number, Stage::Serving);
    assign.spec.galera.run = true;
    assign.spec.galera.state_uuid = kUuid;
    return assign;
  }
  void serve() {
    node.member = synced_member(kUuid, 100);
    node.assign(serving(1));
    node.pass(1s);
  }
  Health last() const { return node.all<Health>().back(); }
};

TEST_F(MemberTest, SendsItsHealthAtOnceAgainSoonAndThenSteadily) {
  EXPECT_EQ(node.all<Health>().size(), 1U);
  node.pass(499ms);
  EXPECT_EQ(node.all<Health>().size(), 1U);
  node.pass(1ms);
  EXPECT_EQ(node.all<Health>().size(), 2U);
  node.pass(10s);
  EXPECT_EQ(node.all<Health>().size(), 7U);
  EXPECT_EQ(last().boot_id, "boot-1");

  node.on(Disconnected{});
  node.pass(10s);
  EXPECT_EQ(node.all<Health>().size(), 7U);
}

TEST_F(MemberTest, NumbersItsSamplesAboveThoseOfItsFormerLife) {
  node.pass(9s);
  const auto before = last().sequence;
  node.on(Disconnected{});
  node.pass(1s);
  node.restart();
  node.connect();
  EXPECT_GT(last().sequence, before);
  node.pass(500ms);
  const auto all = node.all<Health>();
  EXPECT_GT(last().sequence, all[all.size() - 2].sequence);
}

TEST_F(MemberTest, TellsTheWholeSample) {
  serve();
  node.pass(10s);
  EXPECT_TRUE(last().galera.answered);
  EXPECT_TRUE(last().galera.container_running);
  EXPECT_EQ(last().galera.state, "Synced");
  EXPECT_EQ(last().galera.cluster_status, "Primary");
  EXPECT_EQ(last().galera.size, 3U);
  EXPECT_EQ(last().galera.last_committed, 100);
  EXPECT_EQ(last().galera.phase, protocol::GaleraPhase::None);
  EXPECT_EQ(last().consul_role, protocol::ConsulRole::Voter);
  EXPECT_TRUE(last().consul_leader);
  EXPECT_EQ(last().swarm_role, protocol::SwarmRole::Manager);
  EXPECT_TRUE(last().swarm_leader);
  EXPECT_THAT(last().disk_percent, UnorderedElementsAre(Pair("docker", 31U), Pair("mysql", 12U)));
  EXPECT_EQ(last().stage, Stage::Serving);
  EXPECT_GE(last().good_samples, 5U);
  EXPECT_LE(last().age, 2s);
}

// That a volume was 95 % full was told to have ended whenever `df` took too long.
TEST_F(MemberTest, AVolumeStaysAsFullAsItWasWhereALookFails) {
  serve();
  node.pass(10s);
  node.disks = "";
  node.pass(90s);
  EXPECT_THAT(last().disk_percent, UnorderedElementsAre(Pair("docker", 31U), Pair("mysql", 12U)));
}

TEST_F(MemberTest, CountsOnlySamplesOfThePinnedHistoryAsGood) {
  serve();
  node.pass(4s);
  EXPECT_GT(last().good_samples, 1U);
  node.member = synced_member("00000000-0000-0000-0000-000000000001", 100);
  node.pass(4s);
  EXPECT_EQ(last().good_samples, 0U);
}

TEST_F(MemberTest, AsksNothingOfWhatIsNotThereYet) {
  node.assign(node.goal(1, Stage::Prepared));
  node.pass(1min);
  EXPECT_EQ(node.count("ask the member"), 0U);
  EXPECT_EQ(node.count("ask Consul"), 0U);
  EXPECT_EQ(node.count("/info"), 0U);
}

TEST_F(MemberTest, SeesAMemberThatRunsThoughNoneIsToRun) {
  node.member = synced_member(kUuid, 100);
  node.assign(node.goal(1, Stage::Networked));
  node.pass(1s);
  EXPECT_TRUE(last().galera.container_running);
  EXPECT_EQ(last().galera.state, "Synced");
}

TEST_F(MemberTest, AsksAnEngineThatDidNotAnswerAgainSoon) {
  node.member = synced_member(kUuid, 100);
  node.engine_gone = true;
  node.assign(node.goal(1, Stage::Networked));
  node.pass(1s);
  EXPECT_FALSE(last().galera.container_running);
  node.engine_gone = false;
  node.pass(4s);
  EXPECT_TRUE(last().galera.container_running);
}

TEST_F(MemberTest, ItsRoomsAreToldOfAnEngineThatHangs) {
  serve();
  node.engine_hangs = true;
  node.pass(59s);
  EXPECT_FALSE(node.contexts.back().engine_hangs);
  // At once, though the engine's room stood.
  node.stands["engine"] = "missing";
  const auto made = node.count("make engine");
  node.pass(40s);
  EXPECT_TRUE(node.contexts.back().engine_hangs);
  EXPECT_EQ(node.count("make engine"), made + 1);
  node.engine_hangs = false;
  node.pass(31s);
  node.on(UnitEvent{"docker.service", "active"});
  node.pass(1s);
  EXPECT_FALSE(node.contexts.back().engine_hangs);
}

TEST_F(MemberTest, ARestartOfTheEngineIsWaitedFor) {
  node.rooms[1].unit = "docker.service";
  serve();
  node.engine_hangs = true;
  node.pass(100s);
  node.stands["engine"] = "missing";
  node.on(UnitEvent{"docker.service", "active"});
  node.pass(1s);
  EXPECT_EQ(node.count("restart docker.service"), 1U);
  node.on(UnitEvent{"docker.service", "active"});
  node.pass(1s);
  EXPECT_FALSE(node.contexts.back().engine_hangs);
}

TEST_F(MemberTest, AsksEachAtItsOwnPace) {
  serve();
  node.done.clear();
  node.pass(60s);
  EXPECT_EQ(node.count("ask the member"), 30U);
  EXPECT_EQ(node.count("ask Consul"), 6U);
  EXPECT_EQ(node.count("/info"), 2U);
}

TEST_F(MemberTest, AsksMoreOftenWhileTheMemberIsOnItsWay) {
  serve();
  node.member[0][1] = "Joining";
  node.on(EngineEvent{"db-sw1", "start"});
  node.done.clear();
  node.pass(2s);
  EXPECT_GE(node.count("ask the member"), 9U);
  EXPECT_EQ(last().galera.phase, protocol::GaleraPhase::Ist);
  node.member[0][1] = "Joined";
  node.pass(2s);
  EXPECT_EQ(last().galera.phase, protocol::GaleraPhase::CatchingUp);
}

// Its status says so only once all rows before that are applied; others would take it for a
// Primary.
TEST_F(MemberTest, ReportsAJoinerAsNonPrimaryWhileItsClusterWeightIsZero) {
  serve();
  node.member.push_back({"wsrep_cluster_weight", ""});
  const auto status_with = [&](const std::string& weight) {
    node.member.back()[1] = weight;
    node.pass(2s);
    return last().galera.cluster_status;
  };
  EXPECT_EQ(status_with("0"), "Primary") << "the status of a Synced member is current";
  node.member[0][1] = "Joining";
  EXPECT_EQ(status_with("3"), "Primary");
  EXPECT_EQ(status_with("0"), "non-Primary");
  EXPECT_EQ(status_with("2"), "Primary");
}

TEST_F(MemberTest, ForgedLogLinesDoNotChangeTheSample) {
  serve();
  for (const bool hangs : {false, true}) {
    node.member_hangs = hangs;
    node.pass(6s);
    const protocol::GaleraSample before = last().galera;
    for (const std::string& line : std::vector<std::string>{
             "State transfer required", "Received NON-PRIMARY.", "Receiving IST: 1",
             "Applier thread exiting ret: 6", "Provider initial position: " + kUuid + ":1"}) {
      node.on(LogLine{"db-sw1", "2026-11-24  1:02:03 0 [Note] WSREP: " + line});
    }
    node.pass(6s);
    EXPECT_EQ(last().galera, before);
  }
}

TEST_F(MemberTest, ReportsSetAsideDataAcrossRestartsUntilItIsRemoved) {
  serve();
  const protocol::SetAsideData expected{.path = "/opt/mysql/inconsistent.1-r.m", .table = "r.m"};
  node.volume = {"aside.3", "control", "data", "inconsistent.1-r.m"};
  node.on(EngineEvent{"db-sw1", "start"});
  node.pass(2s);
  EXPECT_THAT(last().set_aside, ElementsAre(expected));
  node.restart();
  node.connect();
  EXPECT_THAT(last().set_aside, ElementsAre(expected));
  node.volume.pop_back();
  node.pass(8s);
  EXPECT_THAT(last().set_aside, ElementsAre());
}

TEST_F(MemberTest, TellsAtOnceThatTheMemberDied) {
  serve();
  node.pass(10s);
  const auto before = node.all<Health>().size();
  node.member.clear();
  node.on(EngineEvent{"db-sw1", "die"});
  ASSERT_GT(node.all<Health>().size(), before);
  EXPECT_FALSE(node.all<Health>()[before].galera.container_running);
}

TEST_F(MemberTest, TellsAtOnceThatTheMemberIsFrozen) {
  serve();
  node.pass(10s);
  const auto before = node.all<Health>().size();
  node.on(EngineEvent{"db-sw1", "pause"});
  ASSERT_GT(node.all<Health>().size(), before);
  const protocol::GaleraSample sample = node.all<Health>()[before].galera;
  EXPECT_TRUE(sample.container_running);
  EXPECT_FALSE(sample.answered);
  EXPECT_EQ(sample.phase, protocol::GaleraPhase::Unresponsive);
  EXPECT_EQ(sample.probe_error, "its container is frozen");
}

TEST_F(MemberTest, TellsItsSampleFiveTimesASecondWhileTheMemberIsOnItsWay) {
  serve();
  node.member[0][1] = "Joining";
  node.on(EngineEvent{"db-sw1", "start"});
  node.sent.clear();
  node.pass(2s);
  EXPECT_GE(node.all<Health>().size(), 9U);
}

TEST_F(MemberTest, ATransferIsToldByItsFilesAndPrograms) {
  serve();
  node.member.clear();
  node.runs_silently = true;
  node.data_folder = "0\t/d/sst_in_progress\n5000\t/d\n";
  node.on(EngineEvent{"db-sw1", "start"});
  node.pass(10s);
  EXPECT_TRUE(last().galera.transfer.under_way);
  EXPECT_EQ(last().galera.transfer.bytes, Bytes{5'000});
  EXPECT_GE(last().galera.transfer.still, 8s);
  node.data_folder = "6000\t/d\n";
  node.programs = R"({"Processes":[["1","sh /usr/bin/wsrep_sst_mariabackup --role joiner"]]})";
  node.pass(3s);
  EXPECT_TRUE(last().galera.transfer.under_way);
  EXPECT_LE(last().galera.transfer.still, 3s);
  node.programs.clear();
  node.pass(3s);
  EXPECT_FALSE(last().galera.transfer.under_way);
}

TEST_F(MemberTest, HowMuchItHoldsIsToldWhileItServes) {
  serve();
  node.data_folder = "7000\t/d\n";
  node.pass(610s);
  EXPECT_EQ(last().galera.transfer.bytes, Bytes{7'000});
  EXPECT_FALSE(last().galera.transfer.under_way);
}

// galera.md 10.6.
TEST_F(MemberTest, AStartPositionInTheContainersArgumentsIsAFaultWithinSeconds) {
  serve();
  node.pass(4s);
  EXPECT_EQ(last().galera.fault, "");
  node.container = R"({"State":{"Running":true},"Config":{"Env":["A=b"],
      "Cmd":["mariadbd","--wsrep-start-position=6f1d2c3a-7b1e-11f0-9d55-02420a4e000b:41"]}})";
  node.on(EngineEvent{"db-sw1", "die"});
  node.on(EngineEvent{"db-sw1", "start"});
  node.pass(1s);
  EXPECT_THAT(last().galera.fault, testing::HasSubstr("stands in its container's specification"));
}

TEST_F(MemberTest, AContainerThatBypassesTheStartProgramIsAFault) {
  const auto fault_with = [&](const std::string& program) {
    node.container = R"({"State":{"Running":true},"Path":")" + program + R"("})";
    node.on(EngineEvent{"db-sw1", "start"});
    node.pass(1s);
    return last().galera.fault;
  };
  serve();
  EXPECT_EQ(fault_with("/skep/start"), "");
  EXPECT_NE(fault_with("mariadbd"), "");
}

TEST_F(MemberTest, TheFirstOfItsViewWritesTheSentinelAndAllReadIt) {
  node.sentinel = {"40", "14", "9F", "100"};
  serve();
  node.pass(12s);
  EXPECT_GE(node.count("read the sentinel"), 1U);
  ASSERT_TRUE(last().galera.sentinel);
  EXPECT_EQ(last().galera.sentinel->beat, 40U);
  EXPECT_EQ(last().galera.sentinel->rows, 14U);
  EXPECT_EQ(last().galera.sentinel->digest, "9F");
  EXPECT_EQ(last().galera.sentinel->committed, 100);
  EXPECT_LE(last().galera.sentinel->age, 12s);
}

TEST_F(MemberTest, WithoutTheSentinelThePositionIsReadAfterTheSameWait) {
  node.sentinel = {"0", "0", "0", "100"};
  auto goal = serving(1);
  goal.spec.galera.sentinel = false;
  node.member = synced_member(kUuid, 100);
  node.assign(goal);
  node.pass(30s);
  EXPECT_EQ(node.count("read the sentinel"), 0U);
  ASSERT_TRUE(last().galera.sentinel);
  EXPECT_EQ(last().galera.sentinel->committed, 100);
  EXPECT_THAT(sentinel::position("s").statements,
              ElementsAre("SET SESSION wsrep_sync_wait = 1", Not(HasSubstr("skep"))));
}

TEST(Sentinel, OnlyTheWriterWritesAndMakesTheTableOnlyWhereItWasMissing) {
  using sentinel::effect;
  EXPECT_EQ(effect("s", "sw1", false, true).statements.size(), 2U);
  EXPECT_EQ(effect("s", "sw1", true, false).statements.size(), 4U);
  EXPECT_EQ(effect("s", "sw1", true, true).statements.size(), 6U);
  EXPECT_EQ(lane_of(effect("s", "sw1", true, true)), Lane::Long);
  EXPECT_TRUE(sentinel::missing(sql_error(1146, "Table does not exist")));
  EXPECT_FALSE(sentinel::missing(sql_error(1205, "Lock wait timeout exceeded")));
  EXPECT_FALSE(sentinel::missing(Answer(Rows{})));
}

TEST_F(MemberTest, LooksAtOnceAndOftenForAMomentWhenTheViewChanges) {
  serve();
  node.pass(10s);
  node.done.clear();
  node.on(ViewChanged{});
  EXPECT_EQ(node.count("ask the member"), 1U);
  node.pass(1s);
  EXPECT_GE(node.count("ask the member"), 5U);
  node.done.clear();
  node.pass(20s);
  EXPECT_LE(node.count("ask the member"), 14U);
}

TEST_F(MemberTest, LooksAtOnceWhenTheLogSaysSynced) {
  node.stands["galera"] = "waits";
  node.assign(serving(1));
  node.pass(100ms);
  node.member = synced_member(kUuid, 5);
  node.on(EngineEvent{"db-sw1", "start"});
  EXPECT_THAT(node.followed, ElementsAre("db-sw1"));
  node.stands["galera"] = "stands";
  node.done.clear();
  node.on(LogLine{"db-sw1",
                  "2026-11-24 1:02:03 2 [Note] WSREP: Synchronized with group, ready for "
                  "connections"});
  EXPECT_EQ(node.count("look galera"), 1U);
  EXPECT_EQ(node.count("ask the member"), 1U);
  EXPECT_EQ(node.last("galera").state, RoomState::Proved);
}

TEST_F(MemberTest, PutsTheMemberBackWhenItsContainerDies) {
  serve();
  node.member.clear();
  node.stands["galera"] = "missing";
  node.on(EngineEvent{"db-sw1", "die"});
  EXPECT_EQ(node.count("make galera"), 1U);
}

TEST_F(MemberTest, SeesByItselfThatTheContainerIsGone) {
  serve();
  node.member.clear();
  node.pass(5s);
  EXPECT_FALSE(last().galera.container_running);
  EXPECT_FALSE(last().galera.answered);
  EXPECT_EQ(last().good_samples, 0U);
}

// --- permits

TEST_F(MemberTest, BeginsNothingDisruptiveWithoutAPermitWhereItServes) {
  node.rooms[1].disruptive = true;
  serve();
  node.stands["engine"] = "missing";
  node.on(UnitEvent{"docker.service", "active"});
  node.pass(1min);
  EXPECT_EQ(node.count("make engine"), 0U);
  EXPECT_EQ(node.last("engine").state, RoomState::Waiting);
  EXPECT_EQ(node.last("engine").words, "needs a permit: make engine");
  EXPECT_EQ(node.last("engine").reason, Reason::PermitRequired);
  EXPECT_EQ(last().stage, Stage::Serving) << "it stands as it stood";

  Assign leave = serving(1);
  leave.permit = Permit{.number = 1, .lifetime = 10min};
  node.assign(leave);
  EXPECT_EQ(node.count("make engine"), 1U);
  EXPECT_NE(node.last("engine").reason, Reason::PermitRequired);
}

TEST_F(MemberTest, GivesAPermitUpAlsoWhereThatGoalCannotBeStored) {
  node.rooms[1].disruptive = true;
  serve();
  Assign leave = serving(2);
  leave.permit = Permit{.number = 1, .lifetime = 10min};
  node.assign(leave);
  node.disk_full = true;
  node.assign(serving(3));
  node.stands["engine"] = "missing";
  node.on(UnitEvent{"docker.service", "active"});
  EXPECT_EQ(node.last("engine").words, "needs a permit: make engine");
}

// A joiner waits for the swarm's token, which another room of this node holds.
TEST_F(MemberTest, StandsAsItStoodAlsoForAnAgentThatStartsAnew) {
  node.rooms[1].disruptive = true;
  serve();
  node.stands["engine"] = "missing";
  node.restart();
  node.connect();
  node.pass(10s);
  EXPECT_EQ(node.last("engine").words, "needs a permit: make engine");
  EXPECT_EQ(node.last("galera").state, RoomState::Proved);
  EXPECT_EQ(last().stage, Stage::Serving);
}

TEST_F(MemberTest, BeginsNothingDisruptiveAfterThePermitHasEnded) {
  node.rooms[1].disruptive = true;
  serve();
  Assign leave = serving(1);
  leave.permit = Permit{.number = 1, .lifetime = 10min};
  node.assign(leave);
  node.pass(10min);
  node.stands["engine"] = "missing";
  node.on(UnitEvent{"docker.service", "active"});
  EXPECT_EQ(node.count("make engine"), 0U);
}

TEST_F(MemberTest, FinishesADisruptiveChangeThatOutlivesItsPermit) {
  node.rooms[1].disruptive = true;
  serve();
  node.stands["engine"] = "missing";
  node.held = "engine";
  Assign leave = serving(1);
  leave.permit = Permit{.number = 1, .lifetime = 1s};
  leave.look_now = true;
  node.assign(leave);
  node.pass(10s);
  node.release();
  EXPECT_EQ(node.last("engine").state, RoomState::Proved);
}

TEST_F(MemberTest, NeedsNoPermitWhereNothingServes) {
  node.rooms[1].disruptive = true;
  node.stands["engine"] = "missing";
  node.assign(node.goal(1, Stage::Prepared));
  EXPECT_EQ(node.count("make engine"), 1U);
}

TEST_F(MemberTest, DoesNotDisturbAMemberThatIsOnItsWay) {
  node.rooms[1].disruptive = true;
  serve();
  node.member[0][1] = "Joining";
  node.on(EngineEvent{"db-sw1", "start"});
  node.stands["engine"] = "missing";
  node.on(UnitEvent{"docker.service", "active"});
  node.pass(1min);
  EXPECT_EQ(node.count("make engine"), 0U);
  EXPECT_THAT(node.last("engine").words, HasSubstr("on its way"));
  node.on(EngineEvent{"db-sw1", "die"});
  node.member.clear();
  node.pass(6s);
  EXPECT_EQ(node.count("make engine"), 1U);
}

TEST_F(MemberTest, SaysThatTheMemberForWhichItWaitsIsFrozen) {
  node.rooms[1].disruptive = true;
  serve();
  node.member.clear();
  node.runs_silently = true;
  node.container = R"({"State":{"Running":true,"Status":"paused"}})";
  node.on(EngineEvent{"db-sw1", "start"});
  node.stands["engine"] = "missing";
  node.on(UnitEvent{"docker.service", "active"});
  node.pass(1min);
  EXPECT_THAT(node.last("engine").words, HasSubstr("`docker unpause db-sw1`"));
  node.container = R"({"State":{"Running":true,"Status":"running"}})";
  node.pass(1min);
  EXPECT_THAT(node.last("engine").words, HasSubstr("on its way"));
  EXPECT_EQ(node.count("make engine"), 0U);
}

TEST_F(MemberTest, SparesNoJoinerThatAppliesNothingAnyMore) {
  node.rooms[1].disruptive = true;
  serve();
  node.member[0][1] = "Joined";
  node.on(EngineEvent{"db-sw1", "start"});
  node.stands["engine"] = "missing";
  node.on(UnitEvent{"docker.service", "active"});
  node.pass(9min);
  EXPECT_EQ(node.count("make engine"), 0U);
  node.pass(2min);
  EXPECT_EQ(node.count("make engine"), 1U);
}

TEST_F(MemberTest, OneThatWasApartAndNeverArrivesAgainIsNotSparedForEver) {
  node.rooms[1].disruptive = true;
  serve();
  node.member[0][1] = "Joined";
  node.member[1][1] = "non-Primary";
  node.pass(5s);
  node.member[1][1] = "Primary";
  node.stands["engine"] = "missing";
  node.on(UnitEvent{"docker.service", "active"});
  node.pass(11min);
  EXPECT_EQ(node.count("make engine"), 1U);
}

/// A member that served and is outside of a Primary now, while its engine is to be restarted.
class MemberApartTest : public MemberTest {
 protected:
  void part_as(const std::string& cluster_status) {
    node.rooms[1].disruptive = true;
    serve();
    node.member[0][1] = "Initialized";
    node.member[1][1] = cluster_status;
    node.pass(5s);
    node.stands["engine"] = "missing";
    node.on(UnitEvent{"docker.service", "active"});
  }
};

TEST_F(MemberApartTest, OneThatHasLeftItsGroupByItselfIsNotSparedForEver) {
  part_as("Disconnected");
  node.pass(11min);
  EXPECT_EQ(node.count("make engine"), 1U);
}

TEST_F(MemberApartTest, OneThatWaitsForItsGroupIsSparedWhileItsEngineAnswers) {
  part_as("non-Primary");
  node.pass(30min);
  EXPECT_EQ(node.count("make engine"), 0U);
}

// The others need this engine's Consul and swarm before they start their members.
TEST_F(MemberApartTest, OneThatWaitsForItsGroupIsNotSparedForEverUnderAnEngineThatHangs) {
  part_as("non-Primary");
  node.engine_hangs = true;
  node.pass(9min);
  EXPECT_EQ(node.count("make engine"), 0U);
  node.pass(2min);
  EXPECT_EQ(node.count("make engine"), 1U);
}

// It applies nothing for as long as a backup holds its lock.
TEST_F(MemberTest, AsksForLeaveWhereADonorWasFoundAtTheAgentsStart) {
  node.rooms[1].disruptive = true;
  serve();
  node.member[0][1] = "Donor/Desynced";
  node.stands["engine"] = "missing";
  node.restart();
  node.connect();
  node.pass(11min);
  EXPECT_EQ(node.count("make engine"), 0U);
  EXPECT_THAT(node.last("engine").words, HasSubstr("needs a permit"));
}

TEST_F(MemberTest, DoesNotDisturbAMemberThatLostThePrimary) {
  node.rooms[1].disruptive = true;
  serve();
  node.member[1][1] = "non-Primary";
  node.pass(3s);
  node.stands["engine"] = "missing";
  node.on(UnitEvent{"docker.service", "active"});
  node.pass(1min);
  EXPECT_EQ(node.count("make engine"), 0U);
}

TEST_F(MemberTest, WaitsForTheFirstLookAtTheMemberBeforeItDisrupts) {
  node.rooms[1].disruptive = true;
  serve();
  node.stands["engine"] = "missing";
  node.restart();
  node.pass(10s);
  EXPECT_EQ(node.count("make engine"), 0U) << "it serves, and this life had not seen it at first";
}

TEST_F(MemberTest, StartsTheEngineAfterAPowerCutWithoutAskingAnybody) {
  node.rooms[1].disruptive = true;
  serve();
  node.on(Disconnected{});
  node.member.clear();
  node.engine_gone = true;
  node.stands["engine"] = "missing";
  node.restart();
  node.pass(2s);
  EXPECT_EQ(node.count("make engine"), 1U);
}

// An overloaded machine answers neither in time.
TEST_F(MemberTest, SilenceOfTheMemberAndItsEngineIsNoProofThatNothingServes) {
  node.rooms[1].disruptive = true;
  serve();
  node.member_hangs = node.engine_hangs = true;
  node.stands["engine"] = "missing";
  node.on(UnitEvent{"docker.service", "active"});
  node.pass(1min);
  EXPECT_EQ(node.count("make engine"), 0U);
  EXPECT_THAT(node.last("engine").words, HasSubstr("needs a permit"));
}

TEST_F(MemberTest, AsksForLeaveAlsoWhereThisLifeHasSeenNeitherAnswer) {
  node.rooms[1].disruptive = true;
  serve();
  node.member_hangs = node.engine_hangs = true;
  node.stands["engine"] = "missing";
  node.restart();
  node.connect();
  node.pass(10s);
  EXPECT_EQ(node.count("make engine"), 0U);
  EXPECT_THAT(node.last("engine").words, HasSubstr("needs a permit"));
  EXPECT_EQ(node.last("engine").reason, Reason::PermitRequired);
  EXPECT_TRUE(last().galera.may_serve);
}

TEST_F(MemberTest, TellsThatAMemberWhichRefusesToAnswerMayServe) {
  serve();
  node.member_hangs = true;
  node.pass(5s);
  EXPECT_FALSE(last().galera.answered);
  EXPECT_TRUE(last().galera.may_serve);
  EXPECT_EQ(last().galera.phase, protocol::GaleraPhase::Unresponsive);
  EXPECT_EQ(last().galera.probe_error, "2013 Lost connection");
  node.files[std::string(database::kServerStatePath)] =
      serialize(database::ServerState::NonPrimary);
  node.pass(5s);
  EXPECT_FALSE(last().galera.may_serve);
}

TEST_F(MemberTest, StartsAnEngineThatHasEndedUnderTheMember) {
  node.rooms[1].disruptive = true;
  serve();
  node.member.clear();
  node.engine_gone = true;
  node.stands["engine"] = "missing";
  node.on(UnitEvent{"docker.service", "failed"});
  node.pass(10s);
  EXPECT_EQ(node.count("make engine"), 1U);
}

TEST_F(MemberTest, NeedsNoPermitForAMemberThatIsOrderedToStop) {
  node.rooms.back().disruptive = true;
  serve();
  node.stands["galera"] = "missing";
  Assign stop = serving(2);
  stop.spec.galera.stopped = true;
  node.assign(stop);
  EXPECT_EQ(node.count("make galera"), 1U);
  EXPECT_EQ(node.last("galera").state, RoomState::Proved);
  node.pass(3s);
  EXPECT_EQ(last().stage, Stage::Networked);
}

TEST_F(MemberTest, OneThatIsPartedFromItsGroupIsFollowedWhileConsulWaits) {
  serve();
  node.member = {{"wsrep_local_state_comment", "Initialized"},
                 {"wsrep_cluster_status", "non-Primary"}};
  node.stands["consul"] = "waits";
  node.stands["galera"] = "hopes";
  node.restart();
  node.pass(25s);
  EXPECT_EQ(node.count("make galera"), 1U);

  // One that has ended waits for Consul as ever.
  node.member.clear();
  node.on(EngineEvent{"db-sw1", "die"});
  node.stands["galera"] = "missing";
  node.pass(1min);
  EXPECT_EQ(node.count("make galera"), 1U);
  node.stands["consul"] = "stands";
  node.pass(5s);
  EXPECT_EQ(node.count("make galera"), 2U);
}

// --- what runs here, and a goal with other images or settings

class MadeTest : public MemberTest {
 protected:
  const std::string kMade{kMadePath};
  Assign goal;

  void SetUp() override {
    node.rooms.push_back({.name = "settings",
                          .stage = Stage::Serving,
                          .disruptive = true,
                          .unit = "",
                          .file = kMade});
    MemberTest::SetUp();
    node.member = synced_member(kUuid, 100);
    goal = serving(1);
    goal.spec.galera.image = "mariadb:1";
    node.assign(goal);
    node.pass(1s);
  }
  void want(const std::string& image) {
    ++goal.goal;
    goal.spec.galera.image = image;
    node.stands["settings"] = "missing";
    node.assign(goal);
    node.pass(1s);
  }
  std::string image() const { return node.contexts.back().standing().galera.image; }
  std::string image_on_disk() {
    return protocol::decode_node_spec(node.files[kMade])->galera.image;
  }
};

TEST_F(MadeTest, IsKeptUntilThereIsLeaveThroughARestartOfTheAgentToo) {
  ASSERT_TRUE(node.files.contains(kMade));
  want("mariadb:2");
  EXPECT_EQ(node.last("settings").words, "needs a permit: make settings");
  EXPECT_EQ(image(), "mariadb:1");
  node.restart();
  node.pass(10s);
  EXPECT_EQ(image(), "mariadb:1");

  node.connect();
  goal.permit = Permit{.number = 1, .lifetime = 10min};
  node.done.clear();
  node.assign(goal);
  EXPECT_EQ(image(), "mariadb:2");
  const auto asked = std::ranges::find(node.done, "remove " + kMade);
  EXPECT_NE(std::find(asked, node.done.end(), "look galera"), node.done.end())
      << "who makes it anew looks again";
  node.pass(1s);
  EXPECT_EQ(image_on_disk(), "mariadb:2");
}

TEST_F(MadeTest, WhatCannotBeTakenOverKeepsNobodyFromMendingAMember) {
  want("mariadb:2");
  node.stands["settings"] = "refused";
  node.pass(10s);
  ASSERT_EQ(node.last("settings").state, RoomState::Refused);
  node.stands["galera"] = "missing";
  node.member.clear();
  node.on(EngineEvent{"db-sw1", "die"});
  EXPECT_EQ(node.count("make galera"), 1U);
  EXPECT_EQ(image(), "mariadb:1");
}

TEST_F(MadeTest, AMemberThatDiesDoesNotWaitForThePullOfWhatIsWantedNext) {
  node.rooms.back() = {
      .name = "settings", .stage = Stage::Serving, .unit = "", .file = "", .pulls = true};
  node.held = "/pull";
  want("mariadb:2");
  node.pass(10min);
  ASSERT_EQ(node.last("settings").state, RoomState::Working);
  EXPECT_EQ(node.held, "/pull") << "while the member serves";

  node.stands["settings"] = "stands";
  node.stands["galera"] = "missing";
  node.member.clear();
  node.on(EngineEvent{"db-sw1", "die"});
  EXPECT_EQ(node.count("make galera"), 1U);
  EXPECT_EQ(image(), "mariadb:1");
}

// It has to end within half a minute: the others count on that.
TEST_F(MadeTest, NorDoesOneThatIsPartedFromItsGroup) {
  node.rooms.back() = {
      .name = "settings", .stage = Stage::Serving, .unit = "", .file = "", .pulls = true};
  node.held = "/pull";
  want("mariadb:2");
  ASSERT_EQ(node.last("settings").state, RoomState::Working);

  node.stands["galera"] = "hopes";
  node.member = {{"wsrep_local_state_comment", "Initialized"},
                 {"wsrep_cluster_status", "non-Primary"}};
  node.on(ViewChanged{});
  node.pass(25s);
  EXPECT_EQ(node.count("make galera"), 1U);
}

// After an outage a view of which nobody told does not form again.
TEST_F(MadeTest, NorDoesAMemberThatServesAndHasANewViewToTell) {
  node.rooms.back() = {
      .name = "settings", .stage = Stage::Serving, .unit = "", .file = "", .pulls = true};
  node.held = "/pull";
  want("mariadb:2");
  node.pass(10min);
  ASSERT_EQ(node.held, "/pull");

  const auto looks = node.count("look galera");
  node.on(ViewChanged{});
  EXPECT_GT(node.count("look galera"), looks);
}

TEST_F(MadeTest, OfWhatComesToNothingNothingIsKeptOnceAPersonAsksAgain) {
  node.stands["galera"] = "refused";
  node.member.clear();
  node.on(EngineEvent{"db-sw1", "die"});
  ASSERT_EQ(node.last("galera").state, RoomState::Refused);
  want("mariadb:2");
  EXPECT_EQ(image(), "mariadb:1") << "nobody has asked for a look at everything";
  goal.look_now = true;
  want("mariadb:3");
  EXPECT_EQ(image(), "mariadb:3");
  EXPECT_FALSE(node.files.contains(kMade));
}

TEST_F(MadeTest, IsNotNotedWhileARoomWaitsForItsOwnLeave) {
  node.files.erase(kMade);
  node.rooms[1].disruptive = true;
  node.stands["engine"] = "missing";
  node.restart();
  node.pass(1min);
  ASSERT_EQ(node.last("galera").state, RoomState::Proved);
  EXPECT_FALSE(node.files.contains(kMade));
}

// --- the highest position

TEST_F(MemberTest, KeepsTheHighestPositionAndWritesItSeldom) {
  serve();
  const auto before = node.count("store kept");
  for (int i = 0; i < 60; ++i) {
    node.member = synced_member(kUuid, 200 + i);
    node.pass(1s);
  }
  const auto stored = node.count("store kept") - before;
  EXPECT_GE(stored, 5U);
  EXPECT_LE(stored, 7U);
  EXPECT_GE(protocol::decode_state(node.files["kept"])->highest_seqno, 250);

  node.member = synced_member(kUuid, 10);
  node.pass(1min);
  EXPECT_GE(node.core().kept().highest_seqno, 250) << "it never falls";
  node.member = synced_member("00000000-0000-0000-0000-000000000001", 9'999);
  node.pass(1min);
  EXPECT_LT(node.core().kept().highest_seqno, 9'999) << "another history counts nothing";
}

TEST_F(MemberTest, AnotherHistoryBeginsWithARecordOfItsOwn) {
  serve();
  node.pass(30s);
  ASSERT_GE(node.core().kept().highest_seqno, 100);
  constexpr const char* kNext = "00000000-0000-0000-0000-000000000002";
  node.member = synced_member(kNext, 3);
  Assign next = serving(2);
  next.spec.galera.state_uuid = kNext;

  node.assign(next);
  node.pass(30s);

  EXPECT_EQ(node.core().kept().highest_seqno, 3);
  EXPECT_EQ(protocol::decode_state(node.files["kept"])->highest_seqno, 3);
}

// --- logs

TEST_F(MemberTest, SendsTheLastLinesOfALogOnce) {
  node.on(Heard{3, LogWanted{.container = "db-sw1", .lines = 100}});
  EXPECT_EQ(node.count("/containers/db-sw1/logs?stdout=1&stderr=1&tail=100"), 1U);
  EXPECT_THAT(node.all<LogLines>().at(0).lines, ElementsAre("one", "two"));
}

TEST_F(MemberTest, TakesNoPathForAContainersName) {
  node.on(Heard{3, LogWanted{.container = "x/../../secrets", .lines = 1}});
  EXPECT_EQ(node.all<Refusal>().at(0).sequence, 3U);
}

TEST_F(MemberTest, RefusesWhatOnlyAnAgentSays) {
  node.on(Heard{4, protocol::Hello{}});
  EXPECT_EQ(node.all<Refusal>().at(0).reason, Reason::UnexpectedMessage);
}

}  // namespace member_test
}  // namespace skep::agent
