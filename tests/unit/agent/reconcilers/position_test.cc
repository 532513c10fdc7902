#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/reconcilers/galera/position/reconciler.h"
#include "tests/fakes/cluster_host.h"
#include "tests/support/power_cuts.h"
#include "tests/support/pass_outcome.h"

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

class CensusTest : public testing::Test {
 protected:
  CensusTest() { host.docker.start_daemon(""); }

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

TEST_F(CensusTest, GarbageInTheStateFileHidesNoPosition) {
  crashed_at(host, "10482");
  for (const char* garbage : {"", "\xff\x00uuid: no", "# GALERA saved state\nuuid: 6f1d2c3a\n"}) {
    host.files["/opt/mysql/data/grastate.dat"] = garbage;
    EXPECT_EQ(observe().data, protocol::DataState::HasState) << garbage;
    EXPECT_EQ(error, "");
  }
}

TEST_F(CensusTest, AnEmptyFolderIsLeftEmpty) {
  host.folders.insert("/opt/mysql/data");
  host.files["/opt/mysql/data/lost+found/x"] = "";
  EXPECT_EQ(observe(), (protocol::PositionFindings{
                        .data = protocol::DataState::Empty,
                        .epoch = 4,
                        .position = protocol::Position{std::string(protocol::kZeroUuid), -1}}));
  EXPECT_THAT(host.docker.changes, IsEmpty());
}

TEST_F(CensusTest, NobodyTakesATokenOnceTheNextEpochHasBegun) {
  const std::string token = "/opt/mysql/control/token";
  context.spec.galera.epoch = 4;
  host.files[token] = "seed-empty 4\n";
  observe();
  EXPECT_TRUE(host.files.contains(token));
  context.spec.galera.epoch = 5;
  observe();
  EXPECT_FALSE(host.files.contains(token));
}

TEST_F(CensusTest, ACleanStopIsBelieved) {
  host.files["/opt/mysql/data/grastate.dat"] = grastate(kUuid, "10482");
  EXPECT_EQ(observe().position, (protocol::Position{kUuid, 10482}));
  EXPECT_THAT(host.docker.changes, IsEmpty());
}

TEST_F(CensusTest, AfterACrashThePositionIsRecoveredWithoutAStart) {
  crashed_at(host, "10482");
  const protocol::PositionFindings found = observe();
  EXPECT_EQ(error, "");
  EXPECT_EQ(found.position, (protocol::Position{kUuid, 10482}));
  EXPECT_EQ(found.data, protocol::DataState::HasState);
  EXPECT_THAT(host.docker.containers, IsEmpty());
  EXPECT_FALSE(cluster.galera.members.at("sw1").running);
}

// With `drift: report` a room that stood changes nothing else: the member ran when it was proved.
TEST_F(CensusTest, APositionIsFoundAlsoWhereDriftIsOnlyReported) {
  crashed_at(host, "10482");
  const PositionReconciler reconciler(context);
  Runner runner(reconciler);
  while (auto effect = runner.next()) {
    EXPECT_EQ(runner.restores_service(), runner.is_changing()) << runner.describe();
    runner.on_result(host.execute(*effect));
  }
  EXPECT_EQ(runner.findings().position.position, (protocol::Position{kUuid, 10482}));
}

TEST_F(CensusTest, WhoDisownedItsStateForAGroupThatStoodLowerStillHasIt) {
  host.files["/opt/mysql/data/grastate.dat"] = grastate(std::string(protocol::kZeroUuid), "-1");
  host.files["/opt/mysql/data/ibdata1"] = kUuid + ":86";
  EXPECT_EQ(observe().data, protocol::DataState::Partial);
  host.files["/opt/mysql/data/skep-ahead"] = "86 25\n";
  const protocol::PositionFindings found = observe();
  EXPECT_EQ(found.data, protocol::DataState::HasState);
  EXPECT_EQ(found.ahead_of, 25);
}

TEST_F(CensusTest, TheRecoveryMayNotSeedAndSeesNoControlFolder) {
  crashed_at(host, "10482");
  const auto body = docker::create_body(database::recovery_container(context.spec, 0));
  EXPECT_THAT(body, HasSubstr("\"Cmd\":[\"recover\"]"));
  EXPECT_THAT(body, HasSubstr("\"NetworkMode\":\"none\""));
  EXPECT_THAT(body, Not(HasSubstr("control")));
}

TEST_F(CensusTest, WhatWasFoundStaysUntilAStart) {
  crashed_at(host, "10482");
  observe();
  host.docker.changes.clear();
  EXPECT_EQ(observe().position, (protocol::Position{kUuid, 10482}));
  EXPECT_THAT(host.docker.changes, IsEmpty());
}

TEST_F(CensusTest, ANewRoundFindsThePositionAgain) {
  crashed_at(host, "10482");
  observe();
  host.files["/opt/mysql/data/ibdata1"] = kUuid + ":10490";
  context.spec.galera.recovery_generation = 1;
  EXPECT_EQ(observe().position, (protocol::Position{kUuid, 10490}));
}

TEST_F(CensusTest, AMemberThatIsToRunFindsItsOwnPosition) {
  crashed_at(host, "10482");
  context.spec.galera.run = true;
  EXPECT_FALSE(observe().position);
  EXPECT_THAT(host.docker.changes, IsEmpty());
}

TEST_F(CensusTest, TellsAStateTransferThatWasCut) {
  crashed_at(host, "10482");
  host.files["/opt/mysql/data/sst_in_progress"] = "";
  const protocol::PositionFindings found = observe();
  EXPECT_EQ(found.data, protocol::DataState::InterruptedSst);
  EXPECT_EQ(found.position, (protocol::Position{std::string(protocol::kZeroUuid), -1}));
  EXPECT_THAT(host.docker.changes, IsEmpty());
}

TEST_F(CensusTest, ATransferThatWasAskedForAndNeverBeganHasCostNothing) {
  crashed_at(host, "10482");
  host.files["/opt/mysql/data/grastate.dat"] =
      "uuid:    " + std::string(protocol::kZeroUuid) + "\nseqno:   -1\n";
  host.files["/opt/mysql/data/sst_in_progress"] = "";
  host.files["/opt/mysql/data/skep-whole"] = kUuid + ":10482";
  const protocol::PositionFindings found = observe();
  EXPECT_EQ(found.data, protocol::DataState::HasState) << error;
  EXPECT_EQ(found.position, (protocol::Position{kUuid, 10482}));
}

// Its script waited 5 minutes for a donor, ended in order and took its mark along.
TEST_F(CensusTest, SoHasOneThatWasGivenUp) {
  crashed_at(host, "10482");
  host.files["/opt/mysql/data/grastate.dat"] =
      "uuid:    " + std::string(protocol::kZeroUuid) + "\nseqno:   -1\n";
  host.files["/opt/mysql/data/skep-whole"] = kUuid + ":10482";
  host.docker.containers["db-sw1"] = {.id = "d", .status = "exited"};
  const protocol::PositionFindings found = observe();
  EXPECT_EQ(found.data, protocol::DataState::HasState) << error;
  EXPECT_EQ(found.position, (protocol::Position{kUuid, 10482}));
}

TEST_F(CensusTest, AMemberThatEndedInASchemaChangeHasItsPositionAndAskedForNothing) {
  crashed_at(host, "10482");
  host.files["/opt/mysql/data/grastate.dat"] =
      "uuid:    " + std::string(protocol::kZeroUuid) + "\nseqno:   -1\n";
  host.files["/opt/mysql/data/ibtmp1"] = "";
  host.files["/opt/mysql/data/skep-whole"] = kUuid + ":17";
  const protocol::PositionFindings found = observe();
  EXPECT_EQ(found.data, protocol::DataState::HasState) << error;
  EXPECT_EQ(found.position, (protocol::Position{kUuid, 10482}));
  EXPECT_TRUE(found.interrupted_ddl);
}

TEST_F(CensusTest, OneThatHadBegunIsFoundOutByTheRecovery) {
  crashed_at(host, "half");
  host.files["/opt/mysql/data/sst_in_progress"] = "";
  host.files["/opt/mysql/data/skep-whole"] = kUuid + ":10482";
  const protocol::PositionFindings found = observe();
  EXPECT_EQ(found.data, protocol::DataState::InterruptedSst) << error;
  EXPECT_EQ(found.position, (protocol::Position{std::string(protocol::kZeroUuid), -1}));
}

TEST_F(CensusTest, TellsAFirstSeedThatWasCut) {
  host.files["/opt/mysql/data/ibtmp1"] = "half";
  host.files["/opt/mysql/control/seeding"] = "epoch 4";
  EXPECT_EQ(observe().data, protocol::DataState::Partial);
  // Its group was formed, and nothing written.
  crashed_at(host, "-1");
  EXPECT_EQ(observe().data, protocol::DataState::Partial) << error;
}

// `up` was ended in the middle of the first seed, whose member came up all the same and took rows;
// then came a `down` (simulation, 3).
TEST_F(CensusTest, WhatCameOfAFirstSeedCountsThoughNobodyConfirmedIt) {
  crashed_at(host, "44");
  host.files["/opt/mysql/control/seeding"] = "epoch 4";
  const protocol::PositionFindings found = observe();
  EXPECT_EQ(found.data, protocol::DataState::HasState) << error;
  EXPECT_EQ(found.position, (protocol::Position{kUuid, 44}));
  EXPECT_FALSE(found.foreign);
}

TEST_F(CensusTest, AStateThatNoSeedOfOursBeganIsForeignUntilTheClusterHasOne) {
  host.files["/opt/mysql/data/grastate.dat"] = grastate(kUuid, "4711");
  context.spec.galera.state_uuid = "";
  EXPECT_TRUE(observe().foreign);
  context.spec.galera.state_uuid = kUuid;
  EXPECT_FALSE(observe().foreign);
}

// Else the node that was to seed is told so again, and refuses, without end (simulation, 19212).
TEST_F(CensusTest, SoIsADatabaseWithoutASavedState) {
  host.files["/opt/mysql/data/ibdata1"] = "somebody's backup";
  context.spec.galera.state_uuid = "";
  EXPECT_TRUE(observe().foreign);
  host.files["/opt/mysql/control/seeding"] = "epoch 4";
  EXPECT_FALSE(observe().foreign);
}

TEST_F(CensusTest, ARecoveryThatFindsNothingIsForAPerson) {
  crashed_at(host, "nonsense");
  observe();
  EXPECT_THAT(error, HasSubstr("the recovery named no position"));
}

// What a person is told is not kept against him.
TEST_F(CensusTest, ARecoveryThatWasRefusedIsTriedAgainOnceAPersonAsks) {
  crashed_at(host, "10482");
  const std::string ended =
      docker::read_info(host.docker.handle(docker::get_info()))->system_time;
  host.docker.containers["skep-recover"] = {.id = "c",
                                            .labels = {{"skep.recovery-generation", "0"}},
                                            .status = "exited",
                                            .exit_code = 67,
                                            .finished_at = ended};
  observe();
  EXPECT_THAT(error, HasSubstr("no position can be recovered"));
  EXPECT_THAT(error, RefusesWith(Reason::PositionRecoveryFailed, "`skep up`"));
  host.wait(Duration(90'000));
  EXPECT_EQ(observe().position, (protocol::Position{kUuid, 10482})) << error;
}

// Seen: a disk that was full for 4 s kept a cluster down until somebody ran `up`.
TEST_F(CensusTest, AFullDiskIsNoRefusal) {
  Facts facts{};
  facts.empty = false;
  facts.saved = database::SavedState{.position = {.uuid = kUuid}};
  facts.config = database::config_text(context.spec, context.host);
  facts.recovery = docker::Container{};
  facts.recovery->status = "exited";
  facts.recovery->exit_code = 67;
  facts.recovery->labels["skep.recovery-generation"] = "0";
  const auto code_after = [&](const char* message) {
    facts.recovery_log = {message};
    return decide(facts, {.spec = context.spec, .host = context.host}).error().code;
  };
  EXPECT_EQ(code_after("InnoDB: preallocating ./ibtmp1 failed with error 28"), Code::Unavailable);
  EXPECT_EQ(code_after("InnoDB: Missing FILE_CHECKPOINT"), Code::Refused);
}

// The engine had no room to keep its last line.
TEST_F(CensusTest, SoIsOneWhosePositionWasNotKept) {
  crashed_at(host, "nonsense");
  observe();
  ASSERT_THAT(error, HasSubstr("the recovery named no position"));
  crashed_at(host, "10482");
  host.wait(Duration(90'000));
  EXPECT_EQ(observe().position, (protocol::Position{kUuid, 10482})) << error;
}

// Its engine was stopped in the middle.
TEST_F(CensusTest, ARecoveryThatEndedWithoutAWordIsMadeAgain) {
  crashed_at(host, "10482");
  ASSERT_EQ(observe().position, (protocol::Position{kUuid, 10482}));
  host.files.erase("/var/lib/skep/position");
  host.docker.changes.clear();
  host.docker.containers["skep-recover"] = {
      .id = "c", .labels = {{"skep.recovery-generation", "0"}}, .status = "exited", .exit_code = 0};
  EXPECT_EQ(observe().position, (protocol::Position{kUuid, 10482})) << error;
  EXPECT_THAT(host.docker.changes.front(), HasSubstr("DELETE /containers/skep-recover"));
}

TEST(CensusCutTest, EndsTheSameWhereverThePowerFails) {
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

TEST(CensusLogTest, MariaDbsOwnLineNamesThePositionWhereTheLastWordIsMissing) {
  const std::string at = "fb759a4e-001c-11f2-b0c5-9bf91a064412:58";
  Desired desired{.spec = support::context_of(0).spec};
  desired.spec.galera.run = false;
  desired.spec.galera.recovery_generation = 1;
  Facts facts;
  facts.saved = database::parse_grastate("uuid: " + at.substr(0, 36) + "\nseqno: -1\n");
  facts.config = database::config_text(desired.spec, desired.host);
  facts.recovery = {.status = "exited", .labels = {{std::string(database::kGenerationLabel), "1"}}};
  facts.recovery_log = {"4:44:24 0 [Note] WSREP: Recovered position: " + at};
  const auto decision = decide(facts, desired);
  ASSERT_TRUE(decision);
  EXPECT_EQ(std::get<Change>(*decision).description, "keep the position " + at);
}

}  // namespace position_test
}  // namespace skep::agent::census
