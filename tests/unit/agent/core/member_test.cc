// Tests the core with a member present: health, permits, applied spec, high-water mark and logs.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "agent/clients/server_state.h"
#include "agent/core/core.h"
#include "agent/effects/results.h"
#include "agent/health/sentinel.h"
#include "common/reasons/agent.h"
#include "common/strings.h"
#include "protocol/encoding/codec.h"
#include "protocol/encoding/state_file.h"
#include "tests/unit/agent/core/scripted_node.h"

namespace skep::agent {
namespace member_test {

using namespace std::chrono_literals;
using protocol::Assign;
using protocol::Health;
using protocol::LogLines;
using protocol::LogRequest;
using protocol::Permit;
using protocol::ReconcilerState;
using protocol::Refusal;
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
    for (const auto& reconciler : node.reconcilers) node.states[reconciler.name] = "ready";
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

TEST_F(MemberTest, SendsHealthOnConnectThenSoonAgainThenPeriodically) {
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

TEST_F(MemberTest, SampleSequenceKeepsIncreasingAfterRestart) {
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

TEST_F(MemberTest, ReportsACompleteSample) {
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

// Regression: the alert for a full volume was cleared whenever `df` timed out.
TEST_F(MemberTest, KeepsTheLastDiskUsageIfTheProbeFails) {
  serve();
  node.advance(10s);
  node.df_output = "";
  node.advance(90s);
  EXPECT_THAT(last().disk_percent, UnorderedElementsAre(Pair("docker", 31U), Pair("mysql", 12U)));
}

TEST_F(MemberTest, CountsOnlySamplesWithThePinnedUuidAsGood) {
  serve();
  node.advance(4s);
  EXPECT_GT(last().good_samples, 1U);
  node.member = synced_member("00000000-0000-0000-0000-000000000001", 100);
  node.advance(4s);
  EXPECT_EQ(last().good_samples, 0U);
}

TEST_F(MemberTest, DoesNotProbeServicesOfLaterStages) {
  node.assign(node.make_assign(1, Stage::Prepared));
  node.advance(1min);
  EXPECT_EQ(node.count("query the member"), 0U);
  EXPECT_EQ(node.count("query Consul"), 0U);
  EXPECT_EQ(node.count("/info"), 0U);
}

TEST_F(MemberTest, ReportsAnUnexpectedRunningMember) {
  node.member = synced_member(kUuid, 100);
  node.assign(node.make_assign(1, Stage::Networked));
  node.advance(1s);
  EXPECT_TRUE(last().galera.container_running);
  EXPECT_EQ(last().galera.state, "Synced");
}

TEST_F(MemberTest, RetriesAFailedDockerProbeSoon) {
  node.member = synced_member(kUuid, 100);
  node.docker_stopped = true;
  node.assign(node.make_assign(1, Stage::Networked));
  node.advance(1s);
  EXPECT_FALSE(last().galera.container_running);
  node.docker_stopped = false;
  node.advance(4s);
  EXPECT_TRUE(last().galera.container_running);
}

TEST_F(MemberTest, PassesADockerHangToTheReconcilers) {
  serve();
  node.docker_hangs = true;
  node.advance(59s);
  EXPECT_FALSE(node.contexts.back().docker_hung);
  // The hang triggers the Docker reconciler although it is ready and not due.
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

TEST_F(MemberTest, RestartingDockerResetsHangDetection) {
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

TEST_F(MemberTest, RunsEachProbeAtItsOwnInterval) {
  serve();
  node.executed.clear();
  node.advance(60s);
  EXPECT_EQ(node.count("query the member"), 30U);
  EXPECT_EQ(node.count("query Consul"), 6U);
  EXPECT_EQ(node.count("/info"), 2U);
}

TEST_F(MemberTest, ReconcilesTheSwarmWhenAProbeFindsItFailed) {
  serve();
  node.advance(30s);
  node.executed.clear();
  node.advance(30s);
  EXPECT_EQ(node.count("probe swarm"), 0U);
  node.swarm_failed = true;
  node.advance(30s);
  EXPECT_GT(node.count("probe swarm"), 0U);
}

TEST_F(MemberTest, JoinsTheSwarmWithoutConsulOnlyInSwarmMode) {
  node.reconcilers = {
      {"consul", Stage::Quorate}, {"swarm", Stage::Swarmed}, {"galera", Stage::Serving}};
  for (const auto kind : {protocol::SwarmKind::Classic, protocol::SwarmKind::Native}) {
    const bool native = kind == protocol::SwarmKind::Native;
    node.states = {{"consul", "waiting"}};
    node.restart();
    Assign assign = serving(native ? 2 : 1);
    assign.spec.swarm.kind = kind;
    node.assign(assign);
    node.advance(1s);
    EXPECT_EQ(node.count("make swarm"), native ? 1U : 0U);
    EXPECT_EQ(node.count("make galera"), 0U) << "no other member is known to serve";
  }
}

TEST_F(MemberTest, ProbesMoreOftenWhileJoining) {
  serve();
  node.member[0][1] = "Joining";
  node.on(ContainerEvent{"db-sw1", "start"});
  node.executed.clear();
  node.advance(2s);
  EXPECT_GE(node.count("query the member"), 9U);
  EXPECT_EQ(last().galera.phase, protocol::GaleraPhase::Ist);
  node.member[0][1] = "Joined";
  node.advance(2s);
  EXPECT_EQ(last().galera.phase, protocol::GaleraPhase::CatchingUp);
}

// A joiner's status turns non-Primary only after it has applied all earlier write sets. Until then,
// the other nodes would mistake it for a Primary.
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
    protocol::GaleraSample before = last().galera;
    for (const std::string& line : std::vector<std::string>{
             "State transfer required", "Received NON-PRIMARY.", "Receiving IST: 1",
             "Applier thread exiting ret: 6", "Provider initial position: " + kUuid + ":1"}) {
      node.on(LogLine{"db-sw1", "2026-11-24  1:02:03 0 [Note] WSREP: " + line});
    }
    node.advance(6s);
    EXPECT_GT(last().galera.transfer.stalled, before.transfer.stalled) << "they are no progress";
    before.transfer.stalled = last().galera.transfer.stalled;
    EXPECT_EQ(last().galera, before);
  }
}

TEST_F(MemberTest, ReportsSetAsideDataAcrossRestartsUntilItIsRemoved) {
  serve();
  const protocol::SetAsideData expected{
      .path = "/opt/mysql/inconsistent.1-r.m", .table = "r.m", .needs_acknowledgement = true};
  node.volume = {"control", "data", "inconsistent.1-r.m"};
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

TEST_F(MemberTest, ReportsAMemberExitImmediately) {
  serve();
  node.advance(10s);
  const auto before = node.all<Health>().size();
  node.member.clear();
  node.on(ContainerEvent{"db-sw1", "die"});
  ASSERT_GT(node.all<Health>().size(), before);
  EXPECT_FALSE(node.all<Health>()[before].galera.container_running);
}

TEST_F(MemberTest, ReportsAPausedContainerImmediately) {
  serve();
  node.advance(10s);
  const auto before = node.all<Health>().size();
  node.on(ContainerEvent{"db-sw1", "pause"});
  ASSERT_GT(node.all<Health>().size(), before);
  const protocol::GaleraSample sample = node.all<Health>()[before].galera;
  EXPECT_TRUE(sample.container_running);
  EXPECT_FALSE(sample.answered);
  EXPECT_EQ(sample.phase, protocol::GaleraPhase::Unresponsive);
  EXPECT_EQ(sample.probe_error, "the container is paused");
}

TEST_F(MemberTest, SendsFiveSamplesASecondWhileJoining) {
  serve();
  node.member[0][1] = "Joining";
  node.on(ContainerEvent{"db-sw1", "start"});
  node.sent.clear();
  node.advance(2s);
  EXPECT_GE(node.all<Health>().size(), 9U);
}

TEST_F(MemberTest, DetectsAStateTransferFromFilesAndProcesses) {
  serve();
  node.member.clear();
  node.runs_without_sql = true;
  node.du_output = "0\t/d/sst_in_progress\n5000\t/d\n";
  node.on(ContainerEvent{"db-sw1", "start"});
  node.advance(10s);
  EXPECT_TRUE(last().galera.transfer.in_progress);
  EXPECT_EQ(last().galera.transfer.bytes, Bytes{5'000});
  EXPECT_EQ(last().galera.transfer.payload, Bytes{0}) << "no files have arrived";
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

TEST_F(MemberTest, RewritingDataFilesIsProgress) {
  serve();
  node.member.clear();
  node.runs_without_sql = true;
  node.du_output = "0\t100\t/d/sst_in_progress\n900\t100\t/d/.sst\n900\t100\t/d\n";
  node.on(ContainerEvent{"db-sw1", "start"});
  node.advance(30s);
  EXPECT_GE(last().galera.transfer.stalled, 25s);
  node.du_output = "0\t100\t/d/sst_in_progress\n900\t130\t/d/.sst\n900\t130\t/d\n";
  node.advance(3s);
  EXPECT_LE(last().galera.transfer.stalled, 3s);
}

TEST_F(MemberTest, ApplyingOneLongSchemaChangeIsProgress) {
  serve();
  node.member[0][1] = "Joining";
  node.member.push_back({"Innodb_onlineddl_pct_progress", "1200"});
  node.on(ContainerEvent{"db-sw1", "start"});
  node.advance(30s);
  EXPECT_GE(last().galera.transfer.stalled, 25s);
  node.member.back()[1] = "1300";
  node.advance(3s);
  EXPECT_LE(last().galera.transfer.stalled, 3s);
}

TEST_F(MemberTest, AShutdownAfterATransferIsNoTransfer) {
  serve();
  const auto synced = std::exchange(node.member, {});
  node.runs_without_sql = true;
  node.processes = R"({"Processes":[["1","sh /usr/bin/wsrep_sst_mariabackup --role joiner"]]})";
  node.on(ContainerEvent{"db-sw1", "start"});
  node.advance(5s);
  node.member = synced;
  node.advance(5s);
  node.processes.clear();
  node.member.clear();
  node.sent.clear();
  node.advance(5s);
  for (const Health& health : node.all<Health>()) EXPECT_FALSE(health.galera.transfer.in_progress);
}

TEST_F(MemberTest, MeasuresATransferWithoutTheWriteSetCache) {
  serve();
  node.member.clear();
  node.runs_without_sql = true;
  node.on(ContainerEvent{"db-sw1", "start"});
  for (int total = 10'000; total <= 40'000; total += 2'000) {
    node.du_output = "1000\t/d/.sst\n9000\t/d/galera.cache\n" + std::to_string(total) + "\t/d\n";
    node.advance(2s);
  }
  const auto transfer = last().galera.transfer;
  EXPECT_EQ(transfer.bytes.count - transfer.payload.count, 9'000U);
  EXPECT_NEAR(static_cast<double>(transfer.rate.count), 1'000, 100);
}

TEST_F(MemberTest, ReportsDataSizeWhileServing) {
  serve();
  node.du_output = "7000\t/d\n";
  node.advance(610s);
  EXPECT_EQ(last().galera.transfer.bytes, Bytes{7'000});
  EXPECT_FALSE(last().galera.transfer.in_progress);
}

// galera.md 10.6.
TEST_F(MemberTest, StartPositionInContainerArgumentsIsAFault) {
  serve();
  node.advance(4s);
  EXPECT_EQ(last().galera.fault, "");
  node.container = R"({"State":{"Running":true},"Config":{"Env":["A=b"],
      "Cmd":["mariadbd","--wsrep-start-position=6f1d2c3a-7b1e-11f0-9d55-02420a4e000b:41"]}})";
  node.on(ContainerEvent{"db-sw1", "die"});
  node.on(ContainerEvent{"db-sw1", "start"});
  node.advance(1s);
  EXPECT_THAT(last().galera.fault, testing::HasSubstr("overrides position recovery"));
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

TEST_F(MemberTest, ReportsTheSentinelReading) {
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

TEST_F(MemberTest, ReportsAProbeThatKeepsFailing) {
  const auto sentinel_fails = testing::Contains(
      testing::AllOf(testing::Field(&protocol::FailingProbe::name, "sentinel"),
                     testing::Field(&protocol::FailingProbe::error, HasSubstr("no such table"))));
  serve();
  node.advance(15s);
  EXPECT_THAT(last().failing_probes, Not(sentinel_fails));
  node.advance(30s);
  EXPECT_THAT(last().failing_probes, sentinel_fails);
  node.sentinel = {"40", "14", "9F", "100"};
  node.advance(15s);
  EXPECT_THAT(last().failing_probes, Not(sentinel_fails));
}

TEST_F(MemberTest, ReadsThePositionAfterACausalWaitIfTheSentinelIsOff) {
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

TEST(Sentinel, WritesOnlyAfterACausalReadAndACheck) {
  const auto statements = [](bool writes, bool repairs) {
    return join(sentinel::checksum_query("s", "sw1", writes, repairs).statements, "\n");
  };
  EXPECT_THAT(statements(false, false), Not(HasSubstr("INSERT")));
  EXPECT_THAT(statements(true, false), Not(HasSubstr("CREATE TABLE")));
  EXPECT_THAT(statements(true, false), testing::ContainsRegex("\nSELECT 1\n.*SIGNAL.*\nINSERT"));
  EXPECT_THAT(statements(false, true), HasSubstr("CREATE TABLE"));
  EXPECT_TRUE(sentinel::is_table_missing(sql_error(1146, "Table does not exist")));
  EXPECT_FALSE(sentinel::is_table_missing(sql_error(1205, "Lock wait timeout exceeded")));
  EXPECT_FALSE(sentinel::is_table_missing(EffectResult(Rows{})));
}

TEST_F(MemberTest, ProbesRapidlyForAMomentAfterAViewChange) {
  serve();
  node.advance(10s);
  node.executed.clear();
  node.on(ViewChanged{});
  EXPECT_EQ(node.count("query the member"), 1U);
  node.advance(1s);
  EXPECT_GE(node.count("query the member"), 5U);
  node.executed.clear();
  node.advance(20s);
  EXPECT_LE(node.count("query the member"), 14U);
}

TEST_F(MemberTest, SyncedLogLineTriggersAProbe) {
  node.states["galera"] = "waiting";
  node.assign(serving(1));
  node.advance(100ms);
  node.member = synced_member(kUuid, 5);
  node.on(ContainerEvent{"db-sw1", "start"});
  EXPECT_THAT(node.followed, ElementsAre("db-sw1"));
  node.states["galera"] = "ready";
  node.executed.clear();
  node.on(LogLine{"db-sw1",
                  "2026-11-24 1:02:03 2 [Note] WSREP: Synchronized with group, ready for "
                  "connections"});
  EXPECT_EQ(node.count("probe galera"), 1U);
  EXPECT_EQ(node.count("query the member"), 1U);
  EXPECT_EQ(node.last("galera").state, ReconcilerState::Ready);
}

TEST_F(MemberTest, RestartsTheMemberWhenItsContainerDies) {
  serve();
  node.member.clear();
  node.states["galera"] = "missing";
  node.on(ContainerEvent{"db-sw1", "die"});
  EXPECT_EQ(node.count("make galera"), 1U);
}

TEST_F(MemberTest, DetectsAMissingContainerWithoutAnEvent) {
  serve();
  node.member.clear();
  node.advance(5s);
  EXPECT_FALSE(last().galera.container_running);
  EXPECT_FALSE(last().galera.answered);
  EXPECT_EQ(last().good_samples, 0U);
}

// Permits.

TEST_F(MemberTest, DisruptiveChangeNeedsAPermitWhileServing) {
  node.reconcilers[1].disruptive = true;
  serve();
  node.states["engine"] = "missing";
  node.on(UnitEvent{"docker.service", "active"});
  node.advance(1min);
  EXPECT_EQ(node.count("make engine"), 0U);
  EXPECT_EQ(node.last("engine").state, ReconcilerState::Waiting);
  EXPECT_EQ(node.last("engine").message, "waiting for a permit to make engine");
  EXPECT_EQ(node.last("engine").reason, Reason::PermitRequired);
  EXPECT_EQ(last().stage, Stage::Serving) << "the stage is unchanged";

  Assign permitted = serving(1);
  permitted.permit = Permit{.number = 1, .lifetime = 10min};
  node.assign(permitted);
  EXPECT_EQ(node.count("make engine"), 1U);
  EXPECT_NE(node.last("engine").reason, Reason::PermitRequired);
}

TEST_F(MemberTest, RevokesThePermitEvenIfTheSpecCannotBeStored) {
  node.reconcilers[1].disruptive = true;
  serve();
  Assign permitted = serving(2);
  permitted.permit = Permit{.number = 1, .lifetime = 10min};
  node.assign(permitted);
  node.disk_full = true;
  node.assign(serving(3));
  node.states["engine"] = "missing";
  node.on(UnitEvent{"docker.service", "active"});
  EXPECT_EQ(node.last("engine").message, "waiting for a permit to make engine");
}

// Later reconcilers must still run: a joining node may be waiting for this node's swarm token.
TEST_F(MemberTest, KeepsItsStageAfterRestartWhileAwaitingAPermit) {
  node.reconcilers[1].disruptive = true;
  serve();
  node.states["engine"] = "missing";
  node.restart();
  node.connect();
  node.advance(10s);
  EXPECT_EQ(node.last("engine").message, "waiting for a permit to make engine");
  EXPECT_EQ(node.last("galera").state, ReconcilerState::Ready);
  EXPECT_EQ(last().stage, Stage::Serving);
}

TEST_F(MemberTest, StartsNoDisruptiveChangeAfterThePermitExpires) {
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

TEST_F(MemberTest, NeedsNoPermitWhenNotServing) {
  node.reconcilers[1].disruptive = true;
  node.states["engine"] = "missing";
  node.assign(node.make_assign(1, Stage::Prepared));
  EXPECT_EQ(node.count("make engine"), 1U);
}

TEST_F(MemberTest, DoesNotDisruptAJoiningMember) {
  node.reconcilers[1].disruptive = true;
  serve();
  node.member[0][1] = "Joining";
  node.on(ContainerEvent{"db-sw1", "start"});
  node.states["engine"] = "missing";
  node.on(UnitEvent{"docker.service", "active"});
  node.advance(1min);
  EXPECT_EQ(node.count("make engine"), 0U);
  EXPECT_THAT(node.last("engine").message, HasSubstr("finish joining"));
  node.on(ContainerEvent{"db-sw1", "die"});
  node.member.clear();
  node.advance(6s);
  EXPECT_EQ(node.count("make engine"), 1U);
}

TEST_F(MemberTest, ReportsThatAPausedContainerBlocksTheChange) {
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
  EXPECT_THAT(node.last("engine").message, HasSubstr("finish joining"));
  EXPECT_EQ(node.count("make engine"), 0U);
}

TEST_F(MemberTest, StopsProtectingAStalledJoiner) {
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

TEST_F(MemberTest, StopsProtectingAMemberThatStallsAfterAPartition) {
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

/// A member that has left the Primary Component, on a node that needs a Docker restart.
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

TEST_F(IsolatedMemberTest, StopsProtectingADisconnectedMember) {
  isolate_with_status("Disconnected");
  node.advance(11min);
  EXPECT_EQ(node.count("make engine"), 1U);
}

TEST_F(IsolatedMemberTest, ProtectsANonPrimaryMemberWhileDockerResponds) {
  isolate_with_status("non-Primary");
  node.advance(30min);
  EXPECT_EQ(node.count("make engine"), 0U);
}

// The other nodes need this node's Consul and swarm manager before they start their members.
TEST_F(IsolatedMemberTest, StopsProtectingANonPrimaryMemberIfDockerHangs) {
  isolate_with_status("non-Primary");
  node.docker_hangs = true;
  node.advance(9min);
  EXPECT_EQ(node.count("make engine"), 0U);
  node.advance(2min);
  EXPECT_EQ(node.count("make engine"), 1U);
}

// A donor applies nothing while the backup holds its lock, but it is not stalled.
TEST_F(MemberTest, NeedsAPermitForADonorFoundAtStartup) {
  node.reconcilers[1].disruptive = true;
  serve();
  node.member[0][1] = "Donor/Desynced";
  node.states["engine"] = "missing";
  node.restart();
  node.connect();
  node.advance(11min);
  EXPECT_EQ(node.count("make engine"), 0U);
  EXPECT_THAT(node.last("engine").message, HasSubstr("waiting for a permit"));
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

TEST_F(MemberTest, WaitsForTheFirstMemberProbeBeforeDisrupting) {
  node.reconcilers[1].disruptive = true;
  serve();
  node.states["engine"] = "missing";
  node.restart();
  node.advance(10s);
  EXPECT_EQ(node.count("make engine"), 0U) << "the first probe finds the member serving";
}

TEST_F(MemberTest, StartsDockerAfterAPowerCutWithoutAPermit) {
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

// On an overloaded machine, both can time out while clients are still being served.
TEST_F(MemberTest, NeedsAPermitIfMemberAndDockerStopResponding) {
  node.reconcilers[1].disruptive = true;
  serve();
  node.member_hangs = node.docker_hangs = true;
  node.states["engine"] = "missing";
  node.on(UnitEvent{"docker.service", "active"});
  node.advance(1min);
  EXPECT_EQ(node.count("make engine"), 0U);
  EXPECT_THAT(node.last("engine").message, HasSubstr("waiting for a permit"));
}

TEST_F(MemberTest, NeedsAPermitIfNeitherHasRespondedSinceStartup) {
  node.reconcilers[1].disruptive = true;
  serve();
  node.member_hangs = node.docker_hangs = true;
  node.states["engine"] = "missing";
  node.restart();
  node.connect();
  node.advance(10s);
  EXPECT_EQ(node.count("make engine"), 0U);
  EXPECT_THAT(node.last("engine").message, HasSubstr("waiting for a permit"));
  EXPECT_EQ(node.last("engine").reason, Reason::PermitRequired);
  EXPECT_TRUE(last().galera.may_serve);
}

TEST_F(MemberTest, ReportsThatAnUnresponsiveMemberMayBeServing) {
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

TEST_F(MemberTest, RestartsACrashedDockerWithoutAPermit) {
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

TEST_F(MemberTest, ReconcilesAnIsolatedMemberWhileConsulWaits) {
  serve();
  node.member = {{"wsrep_local_state_comment", "Initialized"},
                 {"wsrep_cluster_status", "non-Primary"}};
  node.states["consul"] = "waiting";
  node.states["galera"] = "timing out";
  node.restart();
  node.advance(25s);
  EXPECT_EQ(node.count("make galera"), 1U);

  // Once the member has exited, it waits for Consul as usual.
  node.member.clear();
  node.on(ContainerEvent{"db-sw1", "die"});
  node.states["galera"] = "missing";
  node.advance(1min);
  EXPECT_EQ(node.count("make galera"), 1U);
  node.states["consul"] = "ready";
  node.advance(5s);
  EXPECT_EQ(node.count("make galera"), 2U);
}

// Changing images and settings.

class AppliedSpecTest : public MemberTest {
 protected:
  const std::string kAppliedPath{kAppliedSpecPath};
  Assign assignment;

  void SetUp() override {
    node.reconcilers.push_back({.name = "settings",
                                .stage = Stage::Serving,
                                .disruptive = true,
                                .unit = "",
                                .file = kAppliedPath});
    MemberTest::SetUp();
    node.member = synced_member(kUuid, 100);
    assignment = serving(1);
    assignment.spec.consul.image = "consul:1";
    node.assign(assignment);
    node.advance(1s);
  }
  void request_image(const std::string& image) {
    ++assignment.generation;
    assignment.spec.consul.image = image;
    node.states["settings"] = "missing";
    node.assign(assignment);
    node.advance(1s);
  }
  std::string image() const { return node.contexts.back().effective_spec().consul.image; }
  std::string image_on_disk() {
    return protocol::decode_node_spec(node.files[kAppliedPath])->consul.image;
  }
};

TEST_F(AppliedSpecTest, IsKeptAcrossRestartsUntilAPermitArrives) {
  ASSERT_TRUE(node.files.contains(kAppliedPath));
  request_image("consul:2");
  EXPECT_EQ(node.last("settings").message, "waiting for a permit to make settings");
  EXPECT_EQ(image(), "consul:1");
  node.restart();
  node.advance(10s);
  EXPECT_EQ(image(), "consul:1");

  node.connect();
  assignment.permit = Permit{.number = 1, .lifetime = 10min};
  node.executed.clear();
  node.assign(assignment);
  EXPECT_EQ(image(), "consul:2");
  const auto removal = std::ranges::find(node.executed, "remove " + kAppliedPath);
  EXPECT_NE(std::find(removal, node.executed.end(), "probe consul"), node.executed.end())
      << "the Consul reconciler runs with the new image";
  node.advance(1s);
  EXPECT_EQ(image_on_disk(), "consul:2");
}

TEST_F(AppliedSpecTest, RefusedSettingsDoNotBlockMemberRepair) {
  request_image("consul:2");
  node.states["settings"] = "refused";
  node.advance(10s);
  ASSERT_EQ(node.last("settings").state, ReconcilerState::Refused);
  node.states["galera"] = "missing";
  node.member.clear();
  node.on(ContainerEvent{"db-sw1", "die"});
  EXPECT_EQ(node.count("make galera"), 1U);
  EXPECT_EQ(image(), "consul:1");
}

TEST_F(AppliedSpecTest, MemberExitCancelsThePullOfANewImage) {
  node.reconcilers.back() = {
      .name = "settings", .stage = Stage::Serving, .unit = "", .file = "", .pulls = true};
  node.held = "/pull";
  request_image("consul:2");
  node.advance(10min);
  ASSERT_EQ(node.last("settings").state, ReconcilerState::Working);
  EXPECT_EQ(node.held, "/pull") << "while the member serves";

  node.states["settings"] = "ready";
  node.states["galera"] = "missing";
  node.member.clear();
  node.on(ContainerEvent{"db-sw1", "die"});
  EXPECT_EQ(node.count("make galera"), 1U);
  EXPECT_EQ(image(), "consul:1");
}

// The other nodes rely on an isolated member stopping within 30 s.
TEST_F(AppliedSpecTest, IsolationCancelsThePullOfANewImage) {
  node.reconcilers.back() = {
      .name = "settings", .stage = Stage::Serving, .unit = "", .file = "", .pulls = true};
  node.held = "/pull";
  request_image("consul:2");
  ASSERT_EQ(node.last("settings").state, ReconcilerState::Working);

  node.states["galera"] = "timing out";
  node.member = {{"wsrep_local_state_comment", "Initialized"},
                 {"wsrep_cluster_status", "non-Primary"}};
  node.on(ViewChanged{});
  node.advance(25s);
  EXPECT_EQ(node.count("make galera"), 1U);
}

// A view that was never reported cannot be restored after an outage.
TEST_F(AppliedSpecTest, ViewChangeCancelsThePullOfANewImage) {
  node.reconcilers.back() = {
      .name = "settings", .stage = Stage::Serving, .unit = "", .file = "", .pulls = true};
  node.held = "/pull";
  request_image("consul:2");
  node.advance(10min);
  ASSERT_EQ(node.held, "/pull");

  const auto probes = node.count("probe galera");
  node.on(ViewChanged{});
  EXPECT_GT(node.count("probe galera"), probes);
}

TEST_F(AppliedSpecTest, IsDiscardedOnReconcileNowIfConsulIsStuck) {
  node.states["consul"] = "refused";
  node.advance(10min);
  ASSERT_EQ(node.last("consul").state, ReconcilerState::Refused);
  request_image("consul:2");
  EXPECT_EQ(image(), "consul:1") << "reconcile_now is not set";
  assignment.reconcile_now = true;
  request_image("consul:3");
  EXPECT_EQ(image(), "consul:3");
  EXPECT_FALSE(node.files.contains(kAppliedPath));
}

TEST_F(AppliedSpecTest, IsNotStoredWhileAReconcilerAwaitsAPermit) {
  node.files.erase(kAppliedPath);
  node.reconcilers[1].disruptive = true;
  node.states["engine"] = "missing";
  node.restart();
  node.advance(1min);
  ASSERT_EQ(node.last("galera").state, ReconcilerState::Ready);
  EXPECT_FALSE(node.files.contains(kAppliedPath));
}

// The high-water mark.

TEST_F(MemberTest, PersistsTheHighWaterMarkAtALimitedRate) {
  serve();
  const auto before = node.count("store state");
  for (int i = 0; i < 60; ++i) {
    node.member = synced_member(kUuid, 200 + i);
    node.advance(1s);
  }
  const auto stored = node.count("store state") - before;
  EXPECT_GE(stored, 5U);
  EXPECT_LE(stored, 7U);
  EXPECT_GE(protocol::decode_state(node.files["state"])->highest_seqno, 250);

  node.member = synced_member(kUuid, 10);
  node.advance(1min);
  EXPECT_GE(node.core().persistent_state().highest_seqno, 250) << "it never falls";
  node.member = synced_member("00000000-0000-0000-0000-000000000001", 9'999);
  node.advance(1min);
  EXPECT_LT(node.core().persistent_state().highest_seqno, 9'999) << "another UUID is ignored";
}

TEST_F(MemberTest, NewClusterUuidResetsTheHighWaterMark) {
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
  EXPECT_EQ(protocol::decode_state(node.files["state"])->highest_seqno, 3);
}

// Log requests.

TEST_F(MemberTest, SendsTheLastLinesOfALogOnce) {
  node.on(MessageReceived{3, LogRequest{.container = "db-sw1", .lines = 100}});
  EXPECT_EQ(node.count("/containers/db-sw1/logs?stdout=1&stderr=1&tail=100"), 1U);
  EXPECT_THAT(node.all<LogLines>().at(0).lines, ElementsAre("one", "two"));
}

TEST_F(MemberTest, RefusesAPathAsContainerName) {
  node.on(MessageReceived{3, LogRequest{.container = "x/../../secrets", .lines = 1}});
  EXPECT_EQ(node.all<Refusal>().at(0).sequence, 3U);
}

TEST_F(MemberTest, RefusesMessagesThatOnlyAgentsSend) {
  node.on(MessageReceived{4, protocol::Hello{}});
  EXPECT_EQ(node.all<Refusal>().at(0).reason, Reason::UnexpectedMessage);
}

}  // namespace member_test
}  // namespace skep::agent
