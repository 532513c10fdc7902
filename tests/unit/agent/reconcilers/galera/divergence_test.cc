// Members whose data differs from the cluster's.

#include "common/reasons/galera.h"
#include "tests/unit/agent/reconcilers/galera/fixture.h"

namespace skep::agent::galera {
namespace galera_test {

class InconsistencyTest : public GaleraTest {
 protected:
  void SetUp() override {
    bring_up();
    host.files[in_place] = "rows";
  }

  /// Kills sw2 while its grastate.dat has the zero UUID, as in DDL or just after a lost vote.
  void kill_without_state() {
    host.database.notify(ServerState::Synced);
    host.docker.crash("db-sw2", 137);
    host.files["/opt/mysql/data/ibtmp1"] = "";
    host.files["/opt/mysql/data/grastate.dat"] =
        "uuid: " + std::string(protocol::kZeroUuid) + "\nseqno: -1\n";
  }
  /// Has the other members publish a view without sw2.
  void evict() {
    cluster.quorum.kv[std::string(kViewKey)] =
        "1 99 6f1d2c3a-7b1e-11f0-9d55-0242ac110099 10.77.0.11:3306 10.77.0.13:3306";
  }

  ClusterHost& host = world.host(1);
  const std::string status_file{database::kStatusFilePath};
  const std::string interrupted = "/opt/mysql/interrupted.1/r/m.ibd";
  const std::string in_place = "/opt/mysql/data/r/m.ibd";
  const std::string set_aside = "/opt/mysql/inconsistent.1/r/m.ibd";
};

TEST_F(InconsistencyTest, SetsTheDataAsideAndRejoins) {
  host.files[kCache] = "write sets";
  host.database.vote_out();
  append_log("Can't find record in 'm', Error_code: 1032");
  EXPECT_EQ(run(1), "");
  EXPECT_TRUE(host.has("/opt/mysql/inconsistent.1-m/r/m.ibd"));
  EXPECT_TRUE(host.has("/opt/mysql/inconsistent.1-m/galera.cache"));
  EXPECT_FALSE(host.has(in_place));
}

TEST_F(InconsistencyTest, MarksTheDataIfWsrepNotifyDidNot) {
  host.database.vote_out(/*marks=*/false);
  EXPECT_EQ(run(1), "");
  EXPECT_TRUE(host.has(set_aside));
}

TEST_F(InconsistencyTest, MarksTheDataIfTheServerDiedBeforeItsNotification) {
  host.database.vote_out(/*marks=*/false);
  host.files[std::string(database::kStatusFilePath)] =
      fakes::wsrep_status_file(fakes::kLostVoteMessage);
  host.docker.crash("db-sw2", 137);
  EXPECT_EQ(run(1), "");
  EXPECT_TRUE(host.has(set_aside));
}

TEST_F(InconsistencyTest, DeregistersAndThenMarksBeforeAnyOtherChange) {
  host.database.vote_out(/*marks=*/false);
  (void)pass(1);
  ASSERT_GE(changes.size(), 2U);
  EXPECT_THAT(changes[0], HasSubstr("from Consul's list"));
  EXPECT_THAT(changes[1], HasSubstr("mark the data directory"));
}

TEST_F(InconsistencyTest, BootstrapNodeRejoinsAfterARefusedManualStart) {
  world.host(0).files[in_place] = "rows";
  world.host(0).database.vote_out();
  world.host(0).docker.crash("db-sw1", 66);
  EXPECT_EQ(run(0), "");
  EXPECT_TRUE(world.host(0).has(set_aside));
}

TEST_F(InconsistencyTest, ReportsARefusedBootstrapWhileNoMemberServes) {
  world.host(0).database.vote_out();
  world.host(0).docker.crash("db-sw1", 66);
  cluster.quorum.serving.clear();
  EXPECT_THAT(run(0), RefusesWith(Reason::BootstrapRefused, "66"));
}

TEST_F(InconsistencyTest, NeedsOnlyTheDataDirectoryAfterAReboot) {
  host.database.vote_out();
  host.docker.crash("db-sw2", 137);
  host.docker.containers.clear();
  host.files.erase(std::string(database::kServerStatePath));
  EXPECT_EQ(run(1), "");
  EXPECT_TRUE(host.has(set_aside));
}

TEST_F(InconsistencyTest, ResumesAfterACrashRightAfterTheRename) {
  host.database.vote_out();
  host.docker.crash("db-sw2", 137);
  ASSERT_TRUE(
      host.execute(RunTool{.argv = {"mv", "-T", "/opt/mysql/data", "/opt/mysql/inconsistent.1"}}));
  EXPECT_EQ(run(1), "");
  EXPECT_TRUE(host.has(set_aside));
  EXPECT_TRUE(host.folders.contains("/opt/mysql/data"));
}

TEST_F(InconsistencyTest, StaysStoppedUntilThereIsSpace) {
  host.free_bytes = 4499;
  host.database.vote_out();
  EXPECT_THAT(run(1), WaitsWith(Reason::NoSpaceToSetAside));
  EXPECT_EQ(host.docker.containers.at("db-sw2").status, "exited");
  EXPECT_TRUE(host.has(in_place));
  host.free_bytes = 4500;
  EXPECT_EQ(run(1), "");
  EXPECT_TRUE(host.has(set_aside));
}

TEST_F(InconsistencyTest, KeepsTheDataInPlaceWhileNoMemberServes) {
  host.database.vote_out();
  cluster.quorum.serving.clear();
  EXPECT_THAT(run(1), WaitsWith(Reason::InconsistentDataHeld));
  EXPECT_TRUE(host.has(in_place));
}

TEST_F(InconsistencyTest, AKillSetsNothingAsideEvenDuringDdl) {
  host.docker.crash("db-sw2", 137);
  EXPECT_EQ(run(1), "");
  kill_without_state();
  host.files[status_file] = fakes::kStatusFileWithoutErrors;
  EXPECT_EQ(run(1), "");
  EXPECT_TRUE(host.has(in_place));
}

TEST_F(InconsistencyTest, KeepsTheDataIfAPowerCutMayHaveHiddenALostVote) {
  kill_without_state();
  host.files.erase(std::string(database::kServerStatePath));
  evict();
  EXPECT_EQ(run(1), "");
  EXPECT_TRUE(host.has(interrupted));
}

TEST_F(InconsistencyTest, KeepsTheDataIfALaterErrorMayHaveHiddenALostVote) {
  kill_without_state();
  host.files[status_file] = fakes::wsrep_status_file(R"(x\"errors\": [])");
  evict();
  EXPECT_EQ(run(1), "");
  EXPECT_TRUE(host.has(interrupted));
}

TEST_F(InconsistencyTest, IgnoresTheStatusFileOfAPositionRecovery) {
  kill_without_state();
  host.files.erase(std::string(database::kServerStatePath));
  host.files[status_file] = fakes::kStatusFileWithoutErrors;
  evict();
  EXPECT_EQ(run(1), "");
  EXPECT_TRUE(host.has(interrupted));
}

TEST_F(InconsistencyTest, LeavesInterruptedDataInPlaceWhileABootstrapMayNeedIt) {
  kill_without_state();
  host.files.erase("/opt/mysql/data/gvwstate.dat");
  // Consul still lists the members from before the outage.
  EXPECT_THAT(run(1), WaitsWith(Reason::SchemaChangeInterrupted));
  evict();
  cluster.quorum.serving.clear();
  EXPECT_THAT(run(1), WaitsWith(Reason::SchemaChangeInterrupted));
  EXPECT_TRUE(host.has(in_place));
}

TEST_F(InconsistencyTest, InterruptedDataThatDoesNotFitWaitsForTheOperator) {
  kill_without_state();
  evict();
  host.free_bytes = 4499;
  const std::string outcome = run(1);
  ASSERT_THAT(outcome, WaitsWith(Reason::NoSpaceToSetAside));
  EXPECT_THAT(waits.at(outcome).explanation.fix, Contains(HasSubstr("set-aside delete sw2 data")));
  EXPECT_TRUE(host.has(in_place));
}

TEST_F(InconsistencyTest, ProtectsDataForAsLongAsItIsKnownToDiffer) {
  for (const bool differs : {true, false}) {
    contexts[1].spec.galera.has_unique_rows = differs;
    host.docker.crash("db-sw2", 137);
    EXPECT_EQ(run(1), "");
    EXPECT_EQ(host.has("/opt/mysql/data/skep-inconsistent"), differs);
    EXPECT_TRUE(host.has(in_place));
  }
}

TEST_F(InconsistencyTest, ProtectsDataWhoseCatalogDiffered) {
  host.files["/opt/mysql/catalog-differs"] = "";
  host.docker.crash("db-sw2", 137);
  EXPECT_EQ(run(1), "");
  EXPECT_TRUE(host.has("/opt/mysql/data/skep-inconsistent"));
}

TEST_F(InconsistencyTest, KeepsDataThatIsKnownToDifferAfterAKillDuringDdl) {
  contexts[1].spec.galera.has_unique_rows = true;
  kill_without_state();
  host.files[status_file] = fakes::kStatusFileWithoutErrors;
  evict();
  EXPECT_EQ(run(1), "");
  EXPECT_TRUE(host.has(interrupted));
}

TEST_F(GaleraTest, RestartsCrashedMemberWithoutBootstrap) {
  bring_up();
  world.host(0).docker.crash("db-sw1", 139);
  ASSERT_EQ(run(0), "");
  EXPECT_THAT(world.host(0).database.tokens, ElementsAre("bootstrap-empty 1"));
  EXPECT_EQ(cluster.galera.bootstraps, 1);
}

TEST_F(GaleraTest, RefusesToOverwriteMemberAheadOfCluster) {
  bring_up();
  world.host(1).docker.crash("db-sw2", 134);
  auto before = world.host(1).files;
  before["/opt/mysql/data/skep-ahead"] = "26 25\n";
  reverse_history(26, 25);
  EXPECT_THAT(run(1), RefusesWith(Reason::DataAheadOfCluster));
  EXPECT_EQ(world.host(1).files, before);
  // The operator moves the data away.
  std::erase_if(world.host(1).files,
                [](const auto& file) { return file.first.starts_with("/opt/mysql/data/"); });
  EXPECT_EQ(run(1), "");
}

TEST_F(GaleraTest, RestartsJoinerThatReceivedButDidNotApplyExtraWrites) {
  bring_up();
  world.host(1).docker.crash("db-sw2", 137);
  world.host(1).files["/opt/mysql/data/ibtmp1"] = "";
  reverse_history(26, 25);
  EXPECT_EQ(run(1), "");
}

TEST_F(GaleraTest, RefusesMemberThatAppliedExtraWrites) {
  bring_up();
  world.host(1).docker.crash("db-sw2", 137);
  world.host(1).files["/opt/mysql/data/ibtmp1"] = "";
  reverse_history(26, 0);
  EXPECT_THAT(run(1), RefusesWith(Reason::DataAheadOfCluster));
}

TEST_F(GaleraTest, RefusesToOverwriteDatabaseWithoutGrastate) {
  bring_up();
  world.host(1).docker.crash("db-sw2", 137);
  auto& files = world.host(1).files;
  files.erase("/opt/mysql/data/grastate.dat");
  files["/opt/mysql/data/ibdata1"] = "a restored backup";
  const auto before = files;
  EXPECT_THAT(run(1), RefusesWith(Reason::DataWithoutGaleraState));
  EXPECT_EQ(files, before);
  // The remains of an interrupted SST may be overwritten.
  files["/opt/mysql/data/sst_in_progress"] = "";
  EXPECT_EQ(run(1), "");
}

TEST_F(GaleraTest, RemembersMemberIsAheadAcrossDown) {
  bring_up();
  world.host(1).docker.crash("db-sw2", 134);
  reverse_history(26, 25, "/opt/mysql/data/skep-inconsistent");
  world.host(1).files["/opt/mysql/data/grastate.dat"] =
      "uuid:    " + std::string(protocol::kZeroUuid) + "\nseqno:   -1\n";
  contexts[1].spec.down = true;
  ASSERT_EQ(run(1), "");
  ASSERT_THAT(world.host(1).docker.containers, IsEmpty());
  contexts[1].spec.down = false;
  EXPECT_THAT(run(1), RefusesWith(Reason::DataAheadOfCluster));
  EXPECT_EQ(world.host(1).files.at("/opt/mysql/data/skep-ahead"), "26 25\n");
}

TEST_F(GaleraTest, ForcesSstOnDivergedMember) {
  bring_up();
  world.host(1).docker.crash("db-sw2", 134);
  world.promise(1, 2);
  contexts[1].spec.galera.bootstrap_mode = BootstrapMode::None;
  contexts[1].spec.galera.force_sst = true;
  (void)pass(1);
  EXPECT_THAT(world.host(1).database.tokens, Contains("join-sst 2"));
}

TEST_F(GaleraTest, RefusesBackupThatCannotBeSetAsideUntilItIsMoved) {
  bring_up();
  world.host(1).docker.crash("db-sw2", 66);
  auto& files = world.host(1).files;
  files.erase("/opt/mysql/data/grastate.dat");
  files["/opt/mysql/data/ibdata1"] = "a restored backup";
  world.promise(1, 2);
  contexts[1].spec.galera.bootstrap_mode = BootstrapMode::None;
  contexts[1].spec.galera.force_sst = true;
  EXPECT_THAT(run(1), RefusesWith(Reason::DataWithoutGaleraState, "/opt/mysql/data"));
  std::erase_if(files, [](const auto& file) { return file.first.starts_with("/opt/mysql/data/"); });
  (void)pass(1);
  EXPECT_THAT(world.host(1).database.tokens, Contains("join-sst 2"));
}

TEST_F(InconsistencyTest, ForcedSstWaitsUntilTheOldDataCanBeKept) {
  host.docker.crash("db-sw2", 134);
  world.promise(1, 2);
  contexts[1].spec.galera.bootstrap_mode = BootstrapMode::None;
  contexts[1].spec.galera.force_sst = true;
  host.free_bytes = 4499;
  host.database.space.data = Bytes{1};
  EXPECT_THAT(run(1), WaitsWith(Reason::NoSpaceToSetAside));
  EXPECT_TRUE(host.has(in_place));
  host.free_bytes = 4500;
  host.database.space = {};
  EXPECT_EQ(run(1), "");
  EXPECT_TRUE(host.has("/opt/mysql/replaced.2/r/m.ibd"));
}

/// Returns a gvwstate.dat with two members.
}  // namespace galera_test
}  // namespace skep::agent::galera
