#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/clients/option_file.h"
#include "agent/datadir/corruption.h"
#include "agent/datadir/start_exit.h"
#include "agent/reconcilers/galera/position/reconciler.h"
#include "common/reasons/galera.h"
#include "tests/fakes/cluster_host.h"
#include "tests/support/pass_outcome.h"
#include "tests/support/power_cuts.h"

namespace skep::agent::position {
namespace position_test {

using support::ClusterHost;
using support::FakeCluster;
using support::RefusesWith;
using testing::HasSubstr;
using testing::IsEmpty;

const std::string kUuid = "6f1d2c3a-7b1e-11f0-9d55-0242ac110002";

std::string grastate(const std::string& uuid, const std::string& seqno) {
  return "# GALERA saved state\nversion: 2.1\nuuid:    " + uuid + "\nseqno:   " + seqno +
         "\nsafe_to_bootstrap: 0\n";
}

void crashed_at(ClusterHost& host, const std::string& seqno) {
  host.files["/opt/mysql/data/grastate.dat"] = grastate(kUuid, "-1");
  host.files["/opt/mysql/data/ibdata1"] = kUuid + ":" + seqno;
}

Context gated() {
  Context context = support::context_of(0);
  context.spec.galera.run = false;
  context.persistent_state.epoch = 4;
  return context;
}

class PositionTest : public testing::Test {
 protected:
  PositionTest() { host.docker.start_daemon(""); }

  FakeCluster cluster;
  ClusterHost& host = *cluster.hosts[0];
  Context context = gated();

  protocol::PositionFindings observe() {
    const PositionReconciler reconciler(context);
    Runner runner(reconciler);
    while (auto effect = runner.next()) runner.on_result(host.execute(*effect));
    error = *runner.outcome() ? "" : support::outcome_of(runner.outcome()->error());
    return runner.findings().position;
  }
  std::string error;
};

TEST_F(PositionTest, RecoversDespiteCorruptGrastate) {
  crashed_at(host, "10482");
  for (const char* garbage : {"", "\xff\x00uuid: no", "# GALERA saved state\nuuid: 6f1d2c3a\n"}) {
    host.files["/opt/mysql/data/grastate.dat"] = garbage;
    EXPECT_EQ(observe().data, protocol::DataState::HasState) << garbage;
    EXPECT_EQ(error, "");
  }
}

TEST_F(PositionTest, LeavesEmptyDirectoryUntouched) {
  host.folders.insert("/opt/mysql/data");
  host.files["/opt/mysql/data/lost+found/x"] = "";
  EXPECT_EQ(observe(), (protocol::PositionFindings{
                           .data = protocol::DataState::Empty,
                           .epoch = 4,
                           .position = protocol::Position{std::string(protocol::kZeroUuid), -1}}));
  EXPECT_THAT(host.docker.changes, IsEmpty());
}

TEST_F(PositionTest, RemovesTokenOfEarlierEpoch) {
  const std::string token = "/opt/mysql/control/token";
  context.spec.galera.epoch = 4;
  host.files[token] = "bootstrap-empty 4\n";
  observe();
  EXPECT_TRUE(host.files.contains(token));
  context.spec.galera.epoch = 5;
  observe();
  EXPECT_FALSE(host.files.contains(token));
}

TEST_F(PositionTest, UsesGrastateAfterCleanShutdown) {
  host.files["/opt/mysql/data/grastate.dat"] = grastate(kUuid, "10482");
  EXPECT_EQ(observe().position, (protocol::Position{kUuid, 10482}));
  EXPECT_THAT(host.docker.changes, IsEmpty());
}

TEST_F(PositionTest, RecoversAfterCrashWithoutStartingMember) {
  crashed_at(host, "10482");
  const protocol::PositionFindings found = observe();
  EXPECT_EQ(error, "");
  EXPECT_EQ(found.position, (protocol::Position{kUuid, 10482}));
  EXPECT_EQ(found.data, protocol::DataState::HasState);
  EXPECT_THAT(host.docker.containers, IsEmpty());
  EXPECT_FALSE(cluster.galera.members.at("sw1").running);
}

// With `drift: report`, a reconciler that was ready once may only make essential repairs.
TEST_F(PositionTest, RecoversEvenIfDriftIsOnlyReported) {
  crashed_at(host, "10482");
  const PositionReconciler reconciler(context);
  Runner runner(reconciler);
  while (auto effect = runner.next()) {
    EXPECT_EQ(runner.restores_service(), runner.is_changing()) << runner.describe();
    runner.on_result(host.execute(*effect));
  }
  EXPECT_EQ(runner.findings().position.position, (protocol::Position{kUuid, 10482}));
}

TEST_F(PositionTest, ReportsInconsistentDataUnlessTheMemberWasAhead) {
  host.files["/opt/mysql/data/grastate.dat"] = grastate(std::string(protocol::kZeroUuid), "-1");
  host.files["/opt/mysql/data/ibdata1"] = kUuid + ":86";
  host.files["/opt/mysql/data/skep-inconsistent"] = "";
  EXPECT_TRUE(observe().inconsistent);
  host.files["/opt/mysql/data/skep-ahead"] = "86 25\n";
  EXPECT_FALSE(observe().inconsistent);
}

TEST_F(PositionTest, MemberAheadOfClusterStillHasState) {
  host.files["/opt/mysql/data/grastate.dat"] = grastate(std::string(protocol::kZeroUuid), "-1");
  host.files["/opt/mysql/data/ibdata1"] = kUuid + ":86";
  EXPECT_EQ(observe().data, protocol::DataState::Partial);
  host.files["/opt/mysql/data/skep-ahead"] = "86 25\n";
  const protocol::PositionFindings found = observe();
  EXPECT_EQ(found.data, protocol::DataState::HasState);
  EXPECT_EQ(found.ahead_of, 25);
}

TEST_F(PositionTest, RecoveryContainerHasNoNetworkOrControlDirectory) {
  crashed_at(host, "10482");
  const auto body = docker::create_body(database::recovery_container(context.spec, 0));
  EXPECT_THAT(body, HasSubstr("\"Cmd\":[\"recover\"]"));
  EXPECT_THAT(body, HasSubstr("\"NetworkMode\":\"none\""));
  EXPECT_THAT(body, Not(HasSubstr("control")));
}

TEST_F(PositionTest, CachesRecoveredPosition) {
  crashed_at(host, "10482");
  observe();
  host.docker.changes.clear();
  EXPECT_EQ(observe().position, (protocol::Position{kUuid, 10482}));
  EXPECT_THAT(host.docker.changes, IsEmpty());
}

TEST_F(PositionTest, NewRecoveryGenerationInvalidatesCache) {
  crashed_at(host, "10482");
  observe();
  host.files["/opt/mysql/data/ibdata1"] = kUuid + ":10490";
  context.spec.galera.recovery_generation = 1;
  EXPECT_EQ(observe().position, (protocol::Position{kUuid, 10490}));
}

TEST_F(PositionTest, SkipsRecoveryIfMemberIsAboutToStart) {
  crashed_at(host, "10482");
  context.spec.galera.run = true;
  EXPECT_FALSE(observe().position);
  EXPECT_THAT(host.docker.changes, IsEmpty());
}

TEST_F(PositionTest, ReportsInterruptedSst) {
  crashed_at(host, "10482");
  host.files["/opt/mysql/data/sst_in_progress"] = "";
  const protocol::PositionFindings found = observe();
  EXPECT_EQ(found.data, protocol::DataState::InterruptedSst);
  EXPECT_EQ(found.position, (protocol::Position{std::string(protocol::kZeroUuid), -1}));
  EXPECT_THAT(host.docker.changes, IsEmpty());
}

TEST_F(PositionTest, KeepsPositionIfRequestedSstNeverBegan) {
  crashed_at(host, "10482");
  host.files["/opt/mysql/data/grastate.dat"] =
      "uuid:    " + std::string(protocol::kZeroUuid) + "\nseqno:   -1\n";
  host.files["/opt/mysql/data/sst_in_progress"] = "";
  host.files["/opt/mysql/data/skep-intact"] = kUuid + ":10482 " + kUuid + ":10482";
  const protocol::PositionFindings found = observe();
  EXPECT_EQ(found.data, protocol::DataState::HasState) << error;
  EXPECT_EQ(found.position, (protocol::Position{kUuid, 10482}));
}

// The SST script timed out after five minutes without a donor, and removed its marker.
TEST_F(PositionTest, KeepsPositionIfSstWasAbandoned) {
  crashed_at(host, "10482");
  host.files["/opt/mysql/data/grastate.dat"] =
      "uuid:    " + std::string(protocol::kZeroUuid) + "\nseqno:   -1\n";
  host.files["/opt/mysql/data/skep-intact"] = kUuid + ":10482 " + kUuid + ":10482";
  host.docker.containers["db-sw1"] = {.id = "d", .status = "exited"};
  const protocol::PositionFindings found = observe();
  EXPECT_EQ(found.data, protocol::DataState::HasState) << error;
  EXPECT_EQ(found.position, (protocol::Position{kUuid, 10482}));
}

TEST_F(PositionTest, RecoversPositionAfterInterruptedDdl) {
  crashed_at(host, "10482");
  host.files["/opt/mysql/data/grastate.dat"] =
      "uuid:    " + std::string(protocol::kZeroUuid) + "\nseqno:   -1\n";
  host.files["/opt/mysql/data/ibtmp1"] = "";
  host.files["/opt/mysql/data/skep-intact"] = kUuid + ":17 " + kUuid + ":17";
  const protocol::PositionFindings found = observe();
  EXPECT_EQ(found.data, protocol::DataState::HasState) << error;
  EXPECT_EQ(found.position, (protocol::Position{kUuid, 10482}));
  EXPECT_TRUE(found.interrupted_ddl);
}

TEST_F(PositionTest, RecoveryDetectsThatSstHadBegun) {
  crashed_at(host, "half");
  host.files["/opt/mysql/data/sst_in_progress"] = "";
  host.files["/opt/mysql/data/skep-intact"] = kUuid + ":10482 " + kUuid + ":10482";
  const protocol::PositionFindings found = observe();
  EXPECT_EQ(found.data, protocol::DataState::InterruptedSst) << error;
  EXPECT_EQ(found.position, (protocol::Position{std::string(protocol::kZeroUuid), -1}));
}

TEST_F(PositionTest, ReportsInterruptedFirstBootstrapAsPartial) {
  host.files["/opt/mysql/data/ibtmp1"] = "half";
  host.files["/opt/mysql/control/bootstrapping"] = "epoch 4";
  EXPECT_EQ(observe().data, protocol::DataState::Partial);
  // The cluster formed, but nothing was written.
  crashed_at(host, "-1");
  EXPECT_EQ(observe().data, protocol::DataState::Partial) << error;
}

// `skep up` was interrupted during the first bootstrap. The member started anyway and accepted
// writes until `skep down`.
TEST_F(PositionTest, KeepsWritesOfUnconfirmedBootstrap) {
  crashed_at(host, "44");
  host.files["/opt/mysql/control/bootstrapping"] = "epoch 4";
  const protocol::PositionFindings found = observe();
  EXPECT_EQ(found.data, protocol::DataState::HasState) << error;
  EXPECT_EQ(found.position, (protocol::Position{kUuid, 44}));
  EXPECT_FALSE(found.foreign);
}

TEST_F(PositionTest, ExistingStateIsForeignUntilUuidIsPinned) {
  host.files["/opt/mysql/data/grastate.dat"] = grastate(kUuid, "4711");
  context.spec.galera.state_uuid = "";
  EXPECT_TRUE(observe().foreign);
  context.spec.galera.state_uuid = kUuid;
  EXPECT_FALSE(observe().foreign);
}

// Otherwise the coordinator would keep choosing this node, which would keep refusing.
TEST_F(PositionTest, DatabaseWithoutGrastateIsForeign) {
  host.files["/opt/mysql/data/ibdata1"] = "a restored backup";
  context.spec.galera.state_uuid = "";
  EXPECT_TRUE(observe().foreign);
  host.files["/opt/mysql/control/bootstrapping"] = "epoch 4";
  EXPECT_FALSE(observe().foreign);
}

TEST_F(PositionTest, ReportsRecoveryWithoutPosition) {
  crashed_at(host, "10482");
  host.database.loses_result = true;
  observe();
  EXPECT_THAT(error, HasSubstr("position recovery reported no position"));
}

// The operator may have fixed the cause since.
TEST_F(PositionTest, RetriesRefusedRecoveryLater) {
  host.files[std::string(database::kConfigPath)] =
      database::config_text(context.spec, context.host);
  crashed_at(host, "10482");
  const std::string ended = docker::read_info(host.docker.handle(docker::get_info()))->system_time;
  host.docker.containers["skep-recover"] = {.id = "c",
                                            .labels = {{"skep.recovery-generation", "0"}},
                                            .status = "exited",
                                            .exit_code = 67,
                                            .finished_at = ended};
  observe();
  EXPECT_THAT(error, HasSubstr("position recovery failed"));
  EXPECT_THAT(error, RefusesWith(Reason::PositionRecoveryFailed, "`skep up`"));
  host.docker.containers["skep-recover"].log = {
      "skep-db-start: refused: no position could be recovered from /var/lib/mysql: InnoDB: "
      "Inconsistent tablespace ID in ./ibdata1"};
  EXPECT_THAT(observe().damage, HasSubstr("Inconsistent tablespace ID"));
  EXPECT_THAT(error, RefusesWith(Reason::PositionRecoveryFailed, "its data is corrupt"));
  EXPECT_THAT(error, HasSubstr("skep resync sw1"));
  host.wait(Duration(90'000));
  EXPECT_EQ(observe().position, (protocol::Position{kUuid, 10482})) << error;
}

TEST(CorruptionTest, AFailedSystemCallIsNoDamageIfItsErrnoBlamesTheHost) {
  const auto damage = [](const std::string& number) {
    const std::vector<std::string> log{
        "skep-db-start: refused: no position could be recovered from /var/lib/mysql: InnoDB: "
        "Operating system error number " +
        number + " in a file operation."};
    return datadir::find_corruption(log);
  };
  EXPECT_EQ(damage("13"), "");
  EXPECT_EQ(damage("28"), "");
  EXPECT_NE(damage("2"), "") << "a file is missing";
}

TEST(CorruptionTest, ALackOfAddressSpaceIsNoDamage) {
  const std::vector<std::string> log{
      "skep-db-start: refused: no position could be recovered from /var/lib/mysql: InnoDB: "
      "Cannot map innodb_buffer_pool_size_max=8388608m"};
  EXPECT_EQ(datadir::find_corruption(log), "");
}

// Regression: a disk that was full for 4 s kept a cluster down until the next `skep up`.
TEST_F(PositionTest, FullDiskIsRetryable) {
  Facts facts{};
  facts.data.kind = datadir::Kind::Member;
  facts.config = database::config_text(context.spec, context.host);
  facts.recovery = docker::Container{};
  facts.recovery->status = "exited";
  facts.recovery->labels["skep.recovery-generation"] = "0";
  const auto code_after = [&](datadir::StartExit exit) {
    facts.recovery->exit_code = exit_code(exit);
    return decide(facts, {.spec = context.spec, .host = context.host}).error().code;
  };
  EXPECT_EQ(code_after(datadir::StartExit::DiskFull), Code::Unavailable);
  EXPECT_EQ(code_after(datadir::StartExit::RecoveryFailed), Code::Refused);
}

// Docker had no space to store the last log line.
TEST_F(PositionTest, RetriesRecoveryThatLoggedNoPosition) {
  crashed_at(host, "10482");
  host.database.loses_result = true;
  observe();
  ASSERT_THAT(error, HasSubstr("position recovery reported no position"));
  host.database.loses_result = false;
  host.wait(Duration(90'000));
  EXPECT_EQ(observe().position, (protocol::Position{kUuid, 10482})) << error;
}

// Docker was stopped during the recovery.
TEST_F(PositionTest, RepeatsRecoveryWithoutOutput) {
  crashed_at(host, "10482");
  ASSERT_EQ(observe().position, (protocol::Position{kUuid, 10482}));
  host.files.erase("/var/lib/skep/position");
  host.docker.changes.clear();
  host.docker.containers["skep-recover"] = {
      .id = "c", .labels = {{"skep.recovery-generation", "0"}}, .status = "exited", .exit_code = 0};
  EXPECT_EQ(observe().position, (protocol::Position{kUuid, 10482})) << error;
  EXPECT_THAT(host.docker.changes.front(), HasSubstr("DELETE /containers/skep-recover"));
}

TEST(PositionPowerCutTest, ConvergesAfterPowerCutAtAnyStep) {
  struct OneNode : support::OneHost {
    OneNode() {
      host().docker.start_daemon("");
      crashed_at(host(), "77");
    }
  };
  support::Reconcilers reconcilers;
  reconcilers.push_back(std::make_unique<PositionReconciler>(gated()));
  const int effects = support::cut_at_every_effect<OneNode>(
      [] { return std::make_unique<OneNode>(); }, reconcilers,
      [](OneNode& node) {
        return node.host().files["/var/lib/skep/position"] +
               std::to_string(node.host().docker.containers.size());
      });
  EXPECT_GT(effects, 40);
}

TEST(PositionLogTest, FallsBackToMariaDbLogLine) {
  const std::string at = "fb759a4e-001c-11f2-b0c5-9bf91a064412:58";
  Desired desired{.spec = support::context_of(0).spec};
  desired.spec.galera.run = false;
  desired.spec.galera.recovery_generation = 1;
  Facts facts;
  facts.data.kind = datadir::Kind::Member;
  facts.config = database::config_text(desired.spec, desired.host);
  facts.recovery = {.status = "exited", .labels = {{std::string(database::kGenerationLabel), "1"}}};
  for (const char* gtid : {"", ",0-0-0", ",700-7000-54"}) {
    facts.recovery_log = {"4:44:24 0 [Note] WSREP: Recovered position: " + at + gtid,
                          "4:44:24 0 [Note] InnoDB: Rolled back recovered transaction 91"};
    const auto decision = decide(facts, desired);
    ASSERT_TRUE(decision) << gtid;
    EXPECT_EQ(std::get<Change>(*decision).description, "save the recovered position " + at);
  }
}

}  // namespace position_test
}  // namespace skep::agent::position
