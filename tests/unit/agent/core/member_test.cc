// The core beside a member: health, permits, the highest position, the log's word.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "agent/clients/server_state.h"
#include "agent/core/core.h"
#include "agent/effects/results.h"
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
using protocol::LogRequest;
using protocol::Permit;
using protocol::Refusal;
using protocol::ReconcilerState;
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
    for (const auto& reconciler : node.reconcilers) node.states[reconciler.name] = "stands";
    node.start();
    node.connect();
  }

  Assign serving(Generation number) const {
    Assign assign = node.make_assign(number, Stage::Serving);
    assign.spec.galera.run = true;
    assign.spec.galera.state_uuid = kUuid;
    return assign;
  }
  void serve() {
    node.member = synced_member(kUuid, 100);
    node.assign(serving(1));
    node.advance(1s);
  }
  Health last() const { return node.all<Health>().back(); }
};

TEST_F(MemberTest, SendsItsHealthAtOnceAgainSoonAndThenSteadily) {
  EXPECT_EQ(node.all<Health>().size(), 1U);
  node.advance(499ms);
  EXPECT_EQ(node.all<Health>().size(), 1U);
  node.advance(1ms);
  EXPECT_EQ(node.all<Health>().size(), 2U);
  node.advance(10s);
  EXPECT_EQ(node.all<Health>().size(), 7U);
  EXPECT_EQ(last().boot_id, "boot-1");

  node.on(Disconnected{});
  node.advance(10s);
  EXPECT_EQ(node.all<Health>().size(), 7U);
}

TEST_F(MemberTest, NumbersItsSamplesAboveThoseOfItsFormerLife) {
  node.advance(9s);
  const auto before = last().sequence;
  node.on(Disconnected{});
  node.advance(1s);
  node.restart();
  node.connect();
  EXPECT_GT(last().sequence, before);
  node.advance(500ms);
  const auto all = node.all<Health>();
  EXPECT_GT(last().sequence, all[all.size() - 2].sequence);
}

TEST_F(MemberTest, TellsTheWholeSample) {
  serve();
  node.advance(10s);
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
  node.advance(10s);
  node.df_output = "";
  node.advance(90s);
  EXPECT_THAT(last().disk_percent, UnorderedElementsAre(Pair("docker", 31U), Pair("mysql", 12U)));
}

TEST_F(MemberTest, CountsOnlySamplesOfThePinnedHistoryAsGood) {
  serve();
  node.advance(4s);
  EXPECT_GT(last().good_samples, 1U);
  node.member = synced_member("00000000-0000-0000-0000-000000000001", 100);
  node.advance(4s);
  EXPECT_EQ(last().good_samples, 0U);
}

TEST_F(MemberTest, AsksNothingOfWhatIsNotThereYet) {
  node.assign(node.make_assign(1, Stage::Prepared));
  node.advance(1min);
  EXPECT_EQ(node.count("ask the member"), 0U);
  EXPECT_EQ(node.count("ask Consul"), 0U);
  EXPECT_EQ(node.count("/info"), 0U);
}

TEST_F(MemberTest, SeesAMemberThatRunsThoughNoneIsToRun) {
  node.member = synced_member(kUuid, 100);
  node.assign(node.make_assign(1, Stage::Networked));
  node.advance(1s);
  EXPECT_TRUE(last().galera.container_running);
  EXPECT_EQ(last().galera.state, "Synced");
}

TEST_F(MemberTest, AsksAnEngineThatDidNotAnswerAgainSoon) {
  node.member = synced_member(kUuid, 100);
  node.docker_stopped = true;
  node.assign(node.make_assign(1, Stage::Networked));
  node.advance(1s);
  EXPECT_FALSE(last().galera.container_running);
  node.docker_stopped = false;
  node.advance(4s);
  EXPECT_TRUE(last().galera.container_running);
}

TEST_F(MemberTest, ItsRoomsAreToldOfAnEngineThatHangs) {
  serve();
  node.docker_hangs = true;
  node.advance(59s);
  EXPECT_FALSE(node.contexts.back().docker_hung);
  // At once, though the engine's room stood.
  node.states["engine"] = "missing";
  const auto created = node.count("make engine");
  node.advance(40s);
  EXPECT_TRUE(node.contexts.back().docker_hung);
  EXPECT_EQ(node.count("make engine"), created + 1);
  node.docker_hangs = false;
  node.advance(31s);
  node.on(UnitEvent{"docker.service", "active"});
  node.advance(1s);
  EXPECT_FALSE(node.contexts.back().docker_hung);
}

TEST_F(MemberTest, ARestartOfTheEngineIsWaitedFor) {
  node.reconcilers[1].unit = "docker.service";
  serve();
  node.docker_hangs = true;
  node.advance(100s);
  node.states["engine"] = "missing";
  node.on(UnitEvent{"docker.service", "active"});
  node.advance(1s);
  EXPECT_EQ(node.count("restart docker.service"), 1U);
  node.on(UnitEvent{"docker.service", "active"});
  node.advance(1s);
  EXPECT_FALSE(node.contexts.back().docker_hung);
}

TEST_F(MemberTest, AsksEachAtItsOwnPace) {
  serve();
  node.executed.clear();
  node.advance(60s);
  EXPECT_EQ(node.count("ask the member"), 30U);
  EXPECT_EQ(node.count("ask Consul"), 6U);
  EXPECT_EQ(node.count("/info"), 2U);
}

TEST_F(MemberTest, AsksMoreOftenWhileTheMemberIsOnItsWay) {
  serve();
  node.member[0][1] = "Joining";
  node.on(ContainerEvent{"db-sw1", "start"});
  node.executed.clear();
  node.advance(2s);
  EXPECT_GE(node.count("ask the member"), 9U);
  EXPECT_EQ(last().galera.phase, protocol::GaleraPhase::Ist);
  node.member[0][1] = "Joined";
  node.advance(2s);
  EXPECT_EQ(last().galera.phase, protocol::GaleraPhase::CatchingUp);
}

// Its status says so only once all rows before that are applied; others would take it for a
// Primary.
TEST_F(MemberTest, ReportsAJoinerAsNonPrimaryWhileItsClusterWeightIsZero) {
  serve();
  node.member.push_back({"wsrep_cluster_weight", ""});
  const auto status_with = [&](const std::string& weight) {
    node.member.back()[1] = weight;
    node.advance(2s);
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
    node.advance(6s);
    const protocol::GaleraSample before = last().galera;
    for (const std::string& line : std::vector<std::string>{
             "State transfer required", "Received NON-PRIMARY.", "Receiving IST: 1",
             "Applier thread exiting ret: 6", "Provider initial position: " + kUuid + ":1"}) {
      node.on(LogLine{"db-sw1", "2026-11-24  1:02:03 0 [Note] WSREP: " + line});
    }
    node.advance(6s);
    EXPECT_EQ(last().galera, before);
  }
}

TEST_F(MemberTest, ReportsSetAsideDataAcrossRestartsUntilItIsRemoved) {
  serve();
  const protocol::SetAsideData expected{.path = "/opt/mysql/inconsistent.1-r.m", .table = "r.m"};
  node.volume = {"aside.3", "control", "data", "inconsistent.1-r.m"};
  node.on(ContainerEvent{"db-sw1", "start"});
  node.advance(2s);
  EXPECT_THAT(last().set_aside, ElementsAre(expected));
  node.restart();
  node.connect();
  EXPECT_THAT(last().set_aside, ElementsAre(expected));
  node.volume.pop_back();
  node.advance(8s);
  EXPECT_THAT(last().set_aside, ElementsAre());
}

TEST_F(MemberTest, TellsAtOnceThatTheMemberDied) {
  serve();
  node.advance(10s);
  const auto before = node.all<Health>().size();
  node.member.clear();
  node.on(ContainerEvent{"db-sw1", "die"});
  ASSERT_GT(node.all<Health>().size(), before);
  EXPECT_FALSE(node.all<Health>()[before].galera.container_running);
}

TEST_F(MemberTest, TellsAtOnceThatTheMemberIsFrozen) {
  serve();
  node.advance(10s);
  const auto before = node.all<Health>().size();
  node.on(ContainerEvent{"db-sw1", "pause"});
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
  node.on(ContainerEvent{"db-sw1", "start"});
  node.sent.clear();
  node.advance(2s);
  EXPECT_GE(node.all<Health>().size(), 9U);
}

TEST_F(MemberTest, ATransferIsToldByItsFilesAndPrograms) {
  serve();
  node.member.clear();
  node.runs_without_sql = true;
  node.du_output = "0\t/d/sst_in_progress\n5000\t/d\n";
  node.on(ContainerEvent{"db-sw1", "start"});
  node.advance(10s);
  EXPECT_TRUE(last().galera.transfer.in_progress);
  EXPECT_EQ(last().galera.transfer.bytes, Bytes{5'000});
  EXPECT_GE(last().galera.transfer.stalled, 8s);
  node.du_output = "6000\t/d\n";
  node.processes = R"({"Processes":[["1","sh /usr/bin/wsrep_sst_mariabackup --role joiner"]]})";
  node.advance(3s);
  EXPECT_TRUE(last().galera.transfer.in_progress);
  EXPECT_LE(last().galera.transfer.stalled, 3s);
  node.processes.clear();
  node.advance(3s);
  EXPECT_FALSE(last().galera.transfer.in_progress);
}

TEST_F(MemberTest, HowMuchItHoldsIsToldWhileItServes) {
  serve();
  node.du_output = "7000\t/d\n";
  node.advance(610s);
  EXPECT_EQ(last().galera.transfer.bytes, Bytes{7'000});
  EXPECT_FALSE(last().galera.transfer.in_progress);
}

// galera.md 10.6.
TEST_F(MemberTest, AStartPositionInTheContainersArgumentsIsAFaultWithinSeconds) {
  serve();
  node.advance(4s);
  EXPECT_EQ(last().galera.fault, "");
  node.container = R"({"State":{"Running":true},"Config":{"Env":["A=b"],
      "Cmd":["mariadbd","--wsrep-start-position=6f1d2c3a-7b1e-11f0-9d55-02420a4e000b:41"]}})";
  node.on(ContainerEvent{"db-sw1", "die"});
  node.on(ContainerEvent{"db-sw1", "start"});
  node.advance(1s);
  EXPECT_THAT(last().galera.fault, testing::HasSubstr("stands in its container's specification"));
}

TEST_F(MemberTest, AContainerThatBypassesTheStartProgramIsAFault) {
  const auto fault_with = [&](const std::string& program) {
    node.container = R"({"State":{"Running":true},"Path":")" + program + R"("})";
    node.on(ContainerEvent{"db-sw1", "start"});
    node.advance(1s);
    return last().galera.fault;
  };
  serve();
  EXPECT_EQ(fault_with("/skep/start"), "");
  EXPECT_NE(fault_with("mariadbd"), "");
}

TEST_F(MemberTest, TheFirstOfItsViewWritesTheSentinelAndAllReadIt) {
  node.sentinel = {"40", "14", "9F", "100"};
  serve();
  node.advance(12s);
  EXPECT_GE(node.count("read the sentinel"), 1U);
  ASSERT_TRUE(last().galera.sentinel);
  EXPECT_EQ(last().galera.sentinel->heartbeat, 40U);
  EXPECT_EQ(last().galera.sentinel->rows, 14U);
  EXPECT_EQ(last().galera.sentinel->digest, "9F");
  EXPECT_EQ(last().galera.sentinel->committed, 100);
  EXPECT_LE(last().galera.sentinel->age, 12s);
}

TEST_F(MemberTest, WithoutTheSentinelThePositionIsReadAfterTheSameWait) {
  node.sentinel = {"0", "0", "0", "100"};
  auto assign = serving(1);
  assign.spec.galera.sentinel = false;
  node.member = synced_member(kUuid, 100);
  node.assign(assign);
  node.advance(30s);
  EXPECT_EQ(node.count("read the sentinel"), 0U);
  ASSERT_TRUE(last().galera.sentinel);
  EXPECT_EQ(last().galera.sentinel->committed, 100);
  EXPECT_THAT(sentinel::seqno_query("s").statements,
              ElementsAre("SET SESSION wsrep_sync_wait = 1", Not(HasSubstr("skep"))));
}

TEST(Sentinel, OnlyTheWriterWritesAndMakesTheTableOnlyWhereItWasMissing) {
  using sentinel::checksum_query;
  EXPECT_EQ(checksum_query("s", "sw1", false, true).statements.size(), 2U);
  EXPECT_EQ(checksum_query("s", "sw1", true, false).statements.size(), 4U);
  EXPECT_EQ(checksum_query("s", "sw1", true, true).statements.size(), 6U);
  EXPECT_EQ(lane_for(checksum_query("s", "sw1", true, true)), Lane::Long);
  EXPECT_TRUE(sentinel::is_table_missing(sql_error(1146, "Table does not exist")));
  EXPECT_FALSE(sentinel::is_table_missing(sql_error(1205, "Lock wait timeout exceeded")));
  EXPECT_FALSE(sentinel::is_table_missing(EffectResult(Rows{})));
}

TEST_F(MemberTest, LooksAtOnceAndOftenForAMomentWhenTheViewChanges) {
  serve();
  node.advance(10s);
  node.executed.clear();
  node.on(ViewChanged{});
  EXPECT_EQ(node.count("ask the member"), 1U);
  node.advance(1s);
  EXPECT_GE(node.count("ask the member"), 5U);
  node.executed.clear();
  node.advance(20s);
  EXPECT_LE(node.count("ask the member"), 14U);
}

TEST_F(MemberTest, LooksAtOnceWhenTheLogSaysSynced) {
  node.states["galera"] = "waits";
  node.assign(serving(1));
  node.advance(100ms);
  node.member = synced_member(kUuid, 5);
  node.on(ContainerEvent{"db-sw1", "start"});
  EXPECT_THAT(node.followed, ElementsAre("db-sw1"));
  node.states["galera"] = "stands";
  node.executed.clear();
  node.on(LogLine{"db-sw1",
                  "2026-11-24 1:02:03 2 [Note] WSREP: Synchronized with group, ready for "
                  "connections"});
  EXPECT_EQ(node.count("look galera"), 1U);
  EXPECT_EQ(node.count("ask the member"), 1U);
  EXPECT_EQ(node.last("galera").state, ReconcilerState::Ready);
}

TEST_F(MemberTest, PutsTheMemberBackWhenItsContainerDies) {
  serve();
  node.member.clear();
  node.states["galera"] = "missing";
  node.on(ContainerEvent{"db-sw1", "die"});
  EXPECT_EQ(node.count("make galera"), 1U);
}

TEST_F(MemberTest, SeesByItselfThatTheContainerIsGone) {
  serve();
  node.member.clear();
  node.advance(5s);
  EXPECT_FALSE(last().galera.container_running);
  EXPECT_FALSE(last().galera.answered);
  EXPECT_EQ(last().good_samples, 0U);
}

// --- permits

TEST_F(MemberTest, BeginsNothingDisruptiveWithoutAPermitWhereItServes) {
  node.reconcilers[1].disruptive = true;
  serve();
  node.states["engine"] = "missing";
  node.on(UnitEvent{"docker.service", "active"});
  node.advance(1min);
  EXPECT_EQ(node.count("make engine"), 0U);
  EXPECT_EQ(node.last("engine").state, ReconcilerState::Waiting);
  EXPECT_EQ(node.last("engine").message, "needs a permit: make engine");
  EXPECT_EQ(node.last("engine").reason, Reason::PermitRequired);
  EXPECT_EQ(last().stage, Stage::Serving) << "it stands as it stood";

  Assign permitted = serving(1);
  permitted.permit = Permit{.number = 1, .lifetime = 10min};
  node.assign(permitted);
  EXPECT_EQ(node.count("make engine"), 1U);
  EXPECT_NE(node.last("engine").reason, Reason::PermitRequired);
}

TEST_F(MemberTest, GivesAPermitUpAlsoWhereThatGoalCannotBeStored) {
  node.reconcilers[1].disruptive = true;
  serve();
  Assign permitted = serving(2);
  permitted.permit = Permit{.number = 1, .lifetime = 10min};
  node.assign(permitted);
  node.disk_full = true;
  node.assign(serving(3));
  node.states["engine"] = "missing";
  node.on(UnitEvent{"docker.service", "active"});
  EXPECT_EQ(node.last("engine").message, "needs a permit: make engine");
}

// A joiner waits for the swarm's token, which another room of this node holds.
TEST_F(MemberTest, StandsAsItStoodAlsoForAnAgentThatStartsAnew) {
  node.reconcilers[1].disruptive = true;
  serve();
  node.states["engine"] = "missing";
  node.restart();
  node.connect();
  node.advance(10s);
  EXPECT_EQ(node.last("engine").message, "needs a permit: make engine");
  EXPECT_EQ(node.last("galera").state, ReconcilerState::Ready);
  EXPECT_EQ(last().stage, Stage::Serving);
}

TEST_F(MemberTest, BeginsNothingDisruptiveAfterThePermitHasEnded) {
  node.reconcilers[1].disruptive = true;
  serve();
  Assign permitted = serving(1);
  permitted.permit = Permit{.number = 1, .lifetime = 10min};
  node.assign(permitted);
  node.advance(10min);
  node.states["engine"] = "missing";
  node.on(UnitEvent{"docker.service", "active"});
  EXPECT_EQ(node.count("make engine"), 0U);
}

TEST_F(MemberTest, FinishesADisruptiveChangeThatOutlivesItsPermit) {
  node.reconcilers[1].disruptive = true;
  serve();
  node.states["engine"] = "missing";
  node.held = "engine";
  Assign permitted = serving(1);
  permitted.permit = Permit{.number = 1, .lifetime = 1s};
  permitted.reconcile_now = true;
  node.assign(permitted);
  node.advance(10s);
  node.release();
  EXPECT_EQ(node.last("engine").state, ReconcilerState::Ready);
}

TEST_F(MemberTest, NeedsNoPermitWhereNothingServes) {
  node.reconcilers[1].disruptive = true;
  node.states["engine"] = "missing";
  node.assign(node.make_assign(1, Stage::Prepared));
  EXPECT_EQ(node.count("make engine"), 1U);
}

TEST_F(MemberTest, DoesNotDisturbAMemberThatIsOnItsWay) {
  node.reconcilers[1].disruptive = true;
  serve();
  node.member[0][1] = "Joining";
  node.on(ContainerEvent{"db-sw1", "start"});
  node.states["engine"] = "missing";
  node.on(UnitEvent{"docker.service", "active"});
  node.advance(1min);
  EXPECT_EQ(node.count("make engine"), 0U);
  EXPECT_THAT(node.last("engine").message, HasSubstr("on its way"));
  node.on(ContainerEvent{"db-sw1", "die"});
  node.member.clear();
  node.advance(6s);
  EXPECT_EQ(node.count("make engine"), 1U);
}

TEST_F(MemberTest, SaysThatTheMemberForWhichItWaitsIsFrozen) {
  node.reconcilers[1].disruptive = true;
  serve();
  node.member.clear();
  node.runs_without_sql = true;
  node.container = R"({"State":{"Running":true,"Status":"paused"}})";
  node.on(ContainerEvent{"db-sw1", "start"});
  node.states["engine"] = "missing";
  node.on(UnitEvent{"docker.service", "active"});
  node.advance(1min);
  EXPECT_THAT(node.last("engine").message, HasSubstr("`docker unpause db-sw1`"));
  node.container = R"({"State":{"Running":true,"Status":"running"}})";
  node.advance(1min);
  EXPECT_THAT(node.last("engine").message, HasSubstr("on its way"));
  EXPECT_EQ(node.count("make engine"), 0U);
}

TEST_F(MemberTest, SparesNoJoinerThatAppliesNothingAnyMore) {
  node.reconcilers[1].disruptive = true;
  serve();
  node.member[0][1] = "Joined";
  node.on(ContainerEvent{"db-sw1", "start"});
  node.states["engine"] = "missing";
  node.on(UnitEvent{"docker.service", "active"});
  node.advance(9min);
  EXPECT_EQ(node.count("make engine"), 0U);
  node.advance(2min);
  EXPECT_EQ(node.count("make engine"), 1U);
}

TEST_F(MemberTest, OneThatWasApartAndNeverArrivesAgainIsNotSparedForEver) {
  node.reconcilers[1].disruptive = true;
  serve();
  node.member[0][1] = "Joined";
  node.member[1][1] = "non-Primary";
  node.advance(5s);
  node.member[1][1] = "Primary";
  node.states["engine"] = "missing";
  node.on(UnitEvent{"docker.service", "active"});
  node.advance(11min);
  EXPECT_EQ(node.count("make engine"), 1U);
}

/// A member that served and is outside of a Primary now, while its engine is to be restarted.
class IsolatedMemberTest : public MemberTest {
 protected:
  void isolate_with_status(const std::string& cluster_status) {
    node.reconcilers[1].disruptive = true;
    serve();
    node.member[0][1] = "Initialized";
    node.member[1][1] = cluster_status;
    node.advance(5s);
    node.states["engine"] = "missing";
    node.on(UnitEvent{"docker.service", "active"});
  }
};

TEST_F(IsolatedMemberTest, OneThatHasLeftItsGroupByItselfIsNotSparedForEver) {
  isolate_with_status("Disconnected");
  node.advance(11min);
  EXPECT_EQ(node.count("make engine"), 1U);
}

TEST_F(IsolatedMemberTest, OneThatWaitsForItsGroupIsSparedWhileItsEngineAnswers) {
  isolate_with_status("non-Primary");
  node.advance(30min);
  EXPECT_EQ(node.count("make engine"), 0U);
}

// The others need this engine's Consul and swarm before they start their members.
TEST_F(IsolatedMemberTest, OneThatWaitsForItsGroupIsNotSparedForEverUnderAnEngineThatHangs) {
  isolate_with_status("non-Primary");
  node.docker_hangs = true;
  node.advance(9min);
  EXPECT_EQ(node.count("make engine"), 0U);
  node.advance(2min);
  EXPECT_EQ(node.count("make engine"), 1U);
}

// It applies nothing for as long as a backup holds its lock.
TEST_F(MemberTest, AsksForLeaveWhereADonorWasFoundAtTheAgentsStart) {
  node.reconcilers[1].disruptive = true;
  serve();
  node.member[0][1] = "Donor/Desynced";
  node.states["engine"] = "missing";
  node.restart();
  node.connect();
  node.advance(11min);
  EXPECT_EQ(node.count("make engine"), 0U);
  EXPECT_THAT(node.last("engine").message, HasSubstr("needs a permit"));
}

TEST_F(MemberTest, DoesNotDisturbAMemberThatLostThePrimary) {
  node.reconcilers[1].disruptive = true;
  serve();
  node.member[1][1] = "non-Primary";
  node.advance(3s);
  node.states["engine"] = "missing";
  node.on(UnitEvent{"docker.service", "active"});
  node.advance(1min);
  EXPECT_EQ(node.count("make engine"), 0U);
}

TEST_F(MemberTest, WaitsForTheFirstLookAtTheMemberBeforeItDisrupts) {
  node.reconcilers[1].disruptive = true;
  serve();
  node.states["engine"] = "missing";
  node.restart();
  node.advance(10s);
  EXPECT_EQ(node.count("make engine"), 0U) << "it serves, and this life had not seen it at first";
}

TEST_F(MemberTest, StartsTheEngineAfterAPowerCutWithoutAskingAnybody) {
  node.reconcilers[1].disruptive = true;
  serve();
  node.on(Disconnected{});
  node.member.clear();
  node.docker_stopped = true;
  node.states["engine"] = "missing";
  node.restart();
  node.advance(2s);
  EXPECT_EQ(node.count("make engine"), 1U);
}

// An overloaded machine answers neither in time.
TEST_F(MemberTest, SilenceOfTheMemberAndItsEngineIsNoProofThatNothingServes) {
  node.reconcilers[1].disruptive = true;
  serve();
  node.member_hangs = node.docker_hangs = true;
  node.states["engine"] = "missing";
  node.on(UnitEvent{"docker.service", "active"});
  node.advance(1min);
  EXPECT_EQ(node.count("make engine"), 0U);
  EXPECT_THAT(node.last("engine").message, HasSubstr("needs a permit"));
}

TEST_F(MemberTest, AsksForLeaveAlsoWhereThisLifeHasSeenNeitherAnswer) {
  node.reconcilers[1].disruptive = true;
  serve();
  node.member_hangs = node.docker_hangs = true;
  node.states["engine"] = "missing";
  node.restart();
  node.connect();
  node.advance(10s);
  EXPECT_EQ(node.count("make engine"), 0U);
  EXPECT_THAT(node.last("engine").message, HasSubstr("needs a permit"));
  EXPECT_EQ(node.last("engine").reason, Reason::PermitRequired);
  EXPECT_TRUE(last().galera.may_serve);
}

TEST_F(MemberTest, TellsThatAMemberWhichRefusesToAnswerMayServe) {
  serve();
  node.member_hangs = true;
  node.advance(5s);
  EXPECT_FALSE(last().galera.answered);
  EXPECT_TRUE(last().galera.may_serve);
  EXPECT_EQ(last().galera.phase, protocol::GaleraPhase::Unresponsive);
  EXPECT_EQ(last().galera.probe_error, "2013 Lost connection");
  node.files[std::string(database::kServerStatePath)] =
      serialize(database::ServerState::NonPrimary);
  node.advance(5s);
  EXPECT_FALSE(last().galera.may_serve);
}

TEST_F(MemberTest, StartsAnEngineThatHasEndedUnderTheMember) {
  node.reconcilers[1].disruptive = true;
  serve();
  node.member.clear();
  node.docker_stopped = true;
  node.states["engine"] = "missing";
  node.on(UnitEvent{"docker.service", "failed"});
  node.advance(10s);
  EXPECT_EQ(node.count("make engine"), 1U);
}

TEST_F(MemberTest, NeedsNoPermitForAMemberThatIsOrderedToStop) {
  node.reconcilers.back().disruptive = true;
  serve();
  node.states["galera"] = "missing";
  Assign stop = serving(2);
  stop.spec.galera.stopped = true;
  node.assign(stop);
  EXPECT_EQ(node.count("make galera"), 1U);
  EXPECT_EQ(node.last("galera").state, ReconcilerState::Ready);
  node.advance(3s);
  EXPECT_EQ(last().stage, Stage::Networked);
}

TEST_F(MemberTest, OneThatIsPartedFromItsGroupIsFollowedWhileConsulWaits) {
  serve();
  node.member = {{"wsrep_local_state_comment", "Initialized"},
                 {"wsrep_cluster_status", "non-Primary"}};
  node.states["consul"] = "waits";
  node.states["galera"] = "hopes";
  node.restart();
  node.advance(25s);
  EXPECT_EQ(node.count("make galera"), 1U);

  // One that has ended waits for Consul as ever.
  node.member.clear();
  node.on(ContainerEvent{"db-sw1", "die"});
  node.states["galera"] = "missing";
  node.advance(1min);
  EXPECT_EQ(node.count("make galera"), 1U);
  node.states["consul"] = "stands";
  node.advance(5s);
  EXPECT_EQ(node.count("make galera"), 2U);
}

// --- what runs here, and a goal with other images or settings

class AppliedSpecTest : public MemberTest {
 protected:
  const std::string kAppliedPath{kAppliedSpecPath};
  Assign goal;

  void SetUp() override {
    node.reconcilers.push_back({.name = "settings",
                          .stage = Stage::Serving,
                          .disruptive = true,
                          .unit = "",
                          .file = kAppliedPath});
    MemberTest::SetUp();
    node.member = synced_member(kUuid, 100);
    goal = serving(1);
    goal.spec.galera.image = "mariadb:1";
    node.assign(goal);
    node.advance(1s);
  }
  void request_image(const std::string& image) {
    ++goal.generation;
    goal.spec.galera.image = image;
    node.states["settings"] = "missing";
    node.assign(goal);
    node.advance(1s);
  }
  std::string image() const { return node.contexts.back().effective_spec().galera.image; }
  std::string image_on_disk() {
    return protocol::decode_node_spec(node.files[kAppliedPath])->galera.image;
  }
};

TEST_F(AppliedSpecTest, IsKeptUntilThereIsLeaveThroughARestartOfTheAgentToo) {
  ASSERT_TRUE(node.files.contains(kAppliedPath));
  request_image("mariadb:2");
  EXPECT_EQ(node.last("settings").message, "needs a permit: make settings");
  EXPECT_EQ(image(), "mariadb:1");
  node.restart();
  node.advance(10s);
  EXPECT_EQ(image(), "mariadb:1");

  node.connect();
  goal.permit = Permit{.number = 1, .lifetime = 10min};
  node.executed.clear();
  node.assign(goal);
  EXPECT_EQ(image(), "mariadb:2");
  const auto removal = std::ranges::find(node.executed, "remove " + kAppliedPath);
  EXPECT_NE(std::find(removal, node.executed.end(), "look galera"), node.executed.end())
      << "who makes it anew looks again";
  node.advance(1s);
  EXPECT_EQ(image_on_disk(), "mariadb:2");
}

TEST_F(AppliedSpecTest, WhatCannotBeTakenOverKeepsNobodyFromMendingAMember) {
  request_image("mariadb:2");
  node.states["settings"] = "refused";
  node.advance(10s);
  ASSERT_EQ(node.last("settings").state, ReconcilerState::Refused);
  node.states["galera"] = "missing";
  node.member.clear();
  node.on(ContainerEvent{"db-sw1", "die"});
  EXPECT_EQ(node.count("make galera"), 1U);
  EXPECT_EQ(image(), "mariadb:1");
}

TEST_F(AppliedSpecTest, AMemberThatDiesDoesNotWaitForThePullOfWhatIsWantedNext) {
  node.reconcilers.back() = {
      .name = "settings", .stage = Stage::Serving, .unit = "", .file = "", .pulls = true};
  node.held = "/pull";
  request_image("mariadb:2");
  node.advance(10min);
  ASSERT_EQ(node.last("settings").state, ReconcilerState::Working);
  EXPECT_EQ(node.held, "/pull") << "while the member serves";

  node.states["settings"] = "stands";
  node.states["galera"] = "missing";
  node.member.clear();
  node.on(ContainerEvent{"db-sw1", "die"});
  EXPECT_EQ(node.count("make galera"), 1U);
  EXPECT_EQ(image(), "mariadb:1");
}

// It has to end within half a minute: the others count on that.
TEST_F(AppliedSpecTest, NorDoesOneThatIsPartedFromItsGroup) {
  node.reconcilers.back() = {
      .name = "settings", .stage = Stage::Serving, .unit = "", .file = "", .pulls = true};
  node.held = "/pull";
  request_image("mariadb:2");
  ASSERT_EQ(node.last("settings").state, ReconcilerState::Working);

  node.states["galera"] = "hopes";
  node.member = {{"wsrep_local_state_comment", "Initialized"},
                 {"wsrep_cluster_status", "non-Primary"}};
  node.on(ViewChanged{});
  node.advance(25s);
  EXPECT_EQ(node.count("make galera"), 1U);
}

// After an outage a view of which nobody told does not form again.
TEST_F(AppliedSpecTest, NorDoesAMemberThatServesAndHasANewViewToTell) {
  node.reconcilers.back() = {
      .name = "settings", .stage = Stage::Serving, .unit = "", .file = "", .pulls = true};
  node.held = "/pull";
  request_image("mariadb:2");
  node.advance(10min);
  ASSERT_EQ(node.held, "/pull");

  const auto probes = node.count("look galera");
  node.on(ViewChanged{});
  EXPECT_GT(node.count("look galera"), probes);
}

TEST_F(AppliedSpecTest, OfWhatComesToNothingNothingIsKeptOnceAPersonAsksAgain) {
  node.states["galera"] = "refused";
  node.member.clear();
  node.on(ContainerEvent{"db-sw1", "die"});
  ASSERT_EQ(node.last("galera").state, ReconcilerState::Refused);
  request_image("mariadb:2");
  EXPECT_EQ(image(), "mariadb:1") << "nobody has asked for a look at everything";
  goal.reconcile_now = true;
  request_image("mariadb:3");
  EXPECT_EQ(image(), "mariadb:3");
  EXPECT_FALSE(node.files.contains(kAppliedPath));
}

TEST_F(AppliedSpecTest, IsNotNotedWhileARoomWaitsForItsOwnLeave) {
  node.files.erase(kAppliedPath);
  node.reconcilers[1].disruptive = true;
  node.states["engine"] = "missing";
  node.restart();
  node.advance(1min);
  ASSERT_EQ(node.last("galera").state, ReconcilerState::Ready);
  EXPECT_FALSE(node.files.contains(kAppliedPath));
}

// --- the highest position

TEST_F(MemberTest, KeepsTheHighestPositionAndWritesItSeldom) {
  serve();
  const auto before = node.count("store kept");
  for (int i = 0; i < 60; ++i) {
    node.member = synced_member(kUuid, 200 + i);
    node.advance(1s);
  }
  const auto stored = node.count("store kept") - before;
  EXPECT_GE(stored, 5U);
  EXPECT_LE(stored, 7U);
  EXPECT_GE(protocol::decode_state(node.files["kept"])->highest_seqno, 250);

  node.member = synced_member(kUuid, 10);
  node.advance(1min);
  EXPECT_GE(node.core().persistent_state().highest_seqno, 250) << "it never falls";
  node.member = synced_member("00000000-0000-0000-0000-000000000001", 9'999);
  node.advance(1min);
  EXPECT_LT(node.core().persistent_state().highest_seqno, 9'999) << "another history counts nothing";
}

TEST_F(MemberTest, AnotherHistoryBeginsWithARecordOfItsOwn) {
  serve();
  node.advance(30s);
  ASSERT_GE(node.core().persistent_state().highest_seqno, 100);
  constexpr const char* kNext = "00000000-0000-0000-0000-000000000002";
  node.member = synced_member(kNext, 3);
  Assign next = serving(2);
  next.spec.galera.state_uuid = kNext;

  node.assign(next);
  node.advance(30s);

  EXPECT_EQ(node.core().persistent_state().highest_seqno, 3);
  EXPECT_EQ(protocol::decode_state(node.files["kept"])->highest_seqno, 3);
}

// --- logs

TEST_F(MemberTest, SendsTheLastLinesOfALogOnce) {
  node.on(MessageReceived{3, LogRequest{.container = "db-sw1", .lines = 100}});
  EXPECT_EQ(node.count("/containers/db-sw1/logs?stdout=1&stderr=1&tail=100"), 1U);
  EXPECT_THAT(node.all<LogLines>().at(0).lines, ElementsAre("one", "two"));
}

TEST_F(MemberTest, TakesNoPathForAContainersName) {
  node.on(MessageReceived{3, LogRequest{.container = "x/../../secrets", .lines = 1}});
  EXPECT_EQ(node.all<Refusal>().at(0).sequence, 3U);
}

TEST_F(MemberTest, RefusesWhatOnlyAnAgentSays) {
  node.on(MessageReceived{4, protocol::Hello{}});
  EXPECT_EQ(node.all<Refusal>().at(0).reason, Reason::UnexpectedMessage);
}

}  // namespace member_test
}  // namespace skep::agent
