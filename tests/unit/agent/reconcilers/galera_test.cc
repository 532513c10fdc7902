#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/reconcilers/galera/member/decide.h"
#include "agent/reconcilers/galera/member/log_summary.h"
#include "agent/reconcilers/galera/member/reconciler.h"
#include "tests/fakes/cluster_host.h"
#include "tests/fakes/wsrep_status.h"
#include "tests/support/pass_outcome.h"
#include "tests/support/power_cuts.h"

namespace skep::agent::galera {
namespace galera_test {

using database::ServerState;
using protocol::BootstrapMode;
using support::ClusterHost;
using support::FailsWith;
using support::FakeCluster;
using support::RefusesWith;
using support::WaitsWith;
using testing::AllOf;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

const std::string kToken = "/opt/mysql/control/token";
const std::string kCache = "/opt/mysql/data/galera.cache";
const std::string kForeign = "11111111-7b1e-11f0-9d55-0242ac110002";

/// Three nodes on the overlay network, before the first bootstrap.
struct Networked {
  FakeCluster cluster;
  std::vector<Context> contexts;

  Networked() {
    cluster.swarm.cluster = "swarm1";
    cluster.swarm.networks["mariadb"] = {.id = "n", .subnet = "10.78.0.0/24", .addresses = {}};
    cluster.quorum.polls_until_leader = 0;
    for (std::size_t i = 0; i < 3; ++i) {
      ClusterHost& host = *cluster.hosts[i];
      host.docker.start_daemon("");
      host.docker.swarm_state = "active";
      host.docker.swarm_cluster = "swarm1";
      host.docker.node_id = "node-" + host.node;
      cluster.swarm.members["node-" + host.node] = {.name = host.node, .address = host.address};
      host.consul.start("consul", {});
      contexts.push_back(support::context_of(i));
      promise(i, 1);
      contexts[i].spec.galera.bootstrap_node = NodeId("sw1");
      contexts[i].spec.galera.bootstrap_mode = i == 0 ? BootstrapMode::Empty : BootstrapMode::None;
      contexts[i].spec.galera.fresh = true;
    }
  }
  void promise(std::size_t index, Epoch epoch) {
    contexts[index].spec.galera.epoch = epoch;
    contexts[index].persistent_state.epoch = epoch;
  }
  void pin() {
    for (auto& context : contexts) {
      context.spec.galera.state_uuid = cluster.galera.members.at("sw1").uuid;
    }
  }
  ClusterHost& host(std::size_t index = 0) { return *cluster.hosts[index]; }
  EffectResult execute(const Effect& effect) { return host().execute(effect); }
  void interrupt(const Effect& effect) { host().cut_during(effect); }
  void power_cut() {
    host().power_cut();
    host().consul.start("consul", {});
  }
  void wait(Duration time) { host().wait(time); }
};

class GaleraTest : public testing::Test {
 protected:
  Networked world;
  FakeCluster& cluster = world.cluster;
  std::vector<Context>& contexts = world.contexts;

  protocol::GaleraFindings found;
  std::vector<std::string> changes;
  std::vector<std::string> posted;  // The paths of POST requests to Docker.
  bool answers_sql = true;
  std::map<std::string, Wait> waits;  // Every wait that pass() has seen, by outcome.

  /// Runs one pass and returns its outcome, which is empty if the reconciler is ready.
  std::string pass(std::size_t index, const WaitHistory& waited = {}) {
    const GaleraReconciler reconciler(contexts[index]);
    Runner runner(reconciler, waited);
    while (auto effect = runner.next()) {
      const auto* call = std::get_if<CallDocker>(&*effect);
      if (call != nullptr && call->method == "POST") posted.push_back(call->path);
      const bool hangs = !answers_sql && std::holds_alternative<RunSql>(*effect);
      runner.on_result(hangs ? EffectResult(Error{Code::TimedOut, "no answer in time"})
                             : world.host(index).execute(*effect));
    }
    found = runner.findings().galera;
    changes = runner.changes();
    const auto& end = *runner.outcome();
    std::string outcome = support::outcome_of(end);
    if (const auto* wait = end ? std::get_if<Wait>(&*end) : nullptr) {
      waits.insert_or_assign(outcome, *wait);
    }
    return outcome;
  }
  /// Returns the runner's input after the wait that pass() returned as `outcome` has lasted `time`.
  WaitHistory after(const std::string& outcome, Duration time) const {
    return outcome.empty() ? WaitHistory{} : support::waited_for(waits.at(outcome), time);
  }
  std::string run(std::size_t index) {
    std::string message;
    for (int i = 0; i < 40; ++i) {
      message = pass(index);
      if (message.empty()) break;
      world.host(index).wait(Duration(1'000));
    }
    return message;
  }
  void bring_up() {
    ASSERT_EQ(run(0), "");
    world.pin();
    ASSERT_EQ(run(1), "");
    ASSERT_EQ(run(2), "");
    ASSERT_EQ(run(0), "");
  }
  void disconnect_over_damage(std::size_t index) {
    cluster.galera.members.at(world.host(index).node).disconnected = true;
    world.host(index).database.notify(ServerState::Disconnected);
  }
  /// Makes Galera report that sw2, at seqno `own`, is ahead of the cluster.
  void reverse_history(std::int64_t own, std::int64_t group,
                       std::string_view path = database::kStatusFilePath) {
    world.host(1).files[std::string(path)] =
        fakes::wsrep_status_file(fakes::reversal_message(own, group));
  }
  /// Appends a line to the log of sw2's current run.
  void append_log(const std::string& line) {
    auto& log = world.host(1).docker.containers.at("db-sw2").log;
    log.push_back(log.back().substr(0, log.back().find(' ')) + " [Note] WSREP: " + line);
  }
  std::string container(std::size_t index) { return "db-" + world.host(index).node; }
};

TEST_F(GaleraTest, OneNodeBootstrapsAndOthersJoin) {
  bring_up();
  EXPECT_THAT(world.host(0).database.tokens, ElementsAre("bootstrap-empty 1"));
  EXPECT_THAT(world.host(1).database.tokens, ElementsAre("join-rsync 1"));
  EXPECT_EQ(cluster.galera.bootstraps, 1);
  EXPECT_EQ(cluster.galera.primary().size(), 3U);
  EXPECT_FALSE(cluster.galera.two_primaries);
}

TEST_F(GaleraTest, ReloadsOnceForEachChangeOfCertificates) {
  world.host(1).files["/etc/skep/tls/galera/revision"] = "first";
  bring_up();
  EXPECT_EQ(world.host(1).database.reloads, 0);
  posted.clear();
  for (const std::string domain : {"galera", "client"}) {
    world.host(1).files["/etc/skep/tls/" + domain + "/revision"] = "second";
    EXPECT_EQ(pass(1), "");
    EXPECT_EQ(pass(1), "");
  }
  EXPECT_EQ(world.host(1).database.reloads, 2);
  EXPECT_THAT(posted, IsEmpty());
}

TEST_F(GaleraTest, ToleratesAndRetriesAFailedReload) {
  bring_up();
  world.host(1).files["/etc/skep/tls/galera/revision"] = "second";
  world.host(1).database.fails_reload = true;
  const GaleraReconciler reconciler(contexts[1]);
  Runner runner(reconciler, WaitHistory{});
  while (auto effect = runner.next()) runner.on_result(world.host(1).execute(*effect));
  EXPECT_TRUE(runner.failed_tolerably());
  world.host(1).database.fails_reload = false;
  EXPECT_EQ(pass(1), "");
  EXPECT_EQ(world.host(1).database.reloads, 1);
}

TEST_F(GaleraTest, MemberThatCannotConnectGetsItsNewCertificates) {
  const Desired desired{.spec = contexts[1].spec};
  Facts facts;
  facts.member = {.status = "running"};
  facts.certificates = {.installed = "renewed", .loaded = "expired"};
  facts.view.consul_available = true;
  facts.view.saved = {7, "view", 3};
  facts.server_state = ServerState::Connecting;
  EXPECT_THAT(std::get<Change>(*supervise(facts, desired)).description,
              HasSubstr("outdated certificates"));
  facts.status = Status{.state = "Initialized", .cluster_status = "non-Primary"};
  EXPECT_THAT(std::get<Change>(*supervise(facts, desired)).description, HasSubstr("reload"));
  facts.view.consul_available = false;
  EXPECT_TRUE(std::get<Wait>(*supervise(facts, desired)).on_timeout);
}

/// A start program that stalls before it reads its token.
struct StalledProgram : fakes::FakeProgram {
  RunResult start(const std::string&, const std::vector<std::string>&) override { return {}; }
  int stop(const std::string&, fakes::StopMode) override { return 0; }
};

TEST_F(GaleraTest, GivesBootstrapNodeTimeToConsumeToken) {
  StalledProgram stalled;
  world.host(0).docker.set_program("db-", stalled);

  EXPECT_THAT(pass(0), WaitsWith(Reason::BootstrapStarting));
  EXPECT_TRUE(world.host(0).has(kToken));
  EXPECT_THAT(world.host(0).docker.changes, Not(Contains(HasSubstr("/stop"))));

  world.host(0).wait(Duration(30'000));
  pass(0);
  EXPECT_THAT(world.host(0).docker.changes, Contains(HasSubstr("/stop")));
}

TEST_F(GaleraTest, ServingMemberRegistersAndSwitchesToMariabackup) {
  bring_up();
  EXPECT_THAT(world.host(1).consul.services.at("galera"), HasSubstr("10.77.0.12"));
  EXPECT_EQ(cluster.galera.members.at("sw2").transfer_method, "mariabackup");
}

TEST_F(GaleraTest, ConfirmsFirstBootstrapOnceUuidIsPinned) {
  ASSERT_EQ(run(0), "");
  EXPECT_TRUE(world.host(0).has("/opt/mysql/control/bootstrapping"));
  world.pin();
  ASSERT_EQ(run(0), "");
  EXPECT_FALSE(world.host(0).has("/opt/mysql/control/bootstrapping"));
}

TEST_F(GaleraTest, WritesNoTokenUntilCoordinatorResendsSpec) {
  contexts[0].assigned = false;
  EXPECT_THAT(pass(0), WaitsWith(Reason::AwaitingBootstrapOrder));
  EXPECT_FALSE(world.host(0).has(kToken));
  EXPECT_EQ(cluster.galera.bootstraps, 0);
}

TEST_F(GaleraTest, WritesNoTokenUntilEpochIsPromised) {
  contexts[0].persistent_state.epoch = 0;
  EXPECT_THAT(pass(0), WaitsWith(Reason::AwaitingEpochPromise));
  EXPECT_FALSE(world.host(0).has(kToken));
}

TEST_F(GaleraTest, RemovesStaleTokenBeforeStart) {
  bring_up();
  world.host(1).docker.crash("db-sw2", 137);
  world.host(1).files[kToken] = "bootstrap-empty 9\n";
  ASSERT_EQ(run(1), "");
  EXPECT_FALSE(world.host(1).has(kToken));
  EXPECT_EQ(cluster.galera.bootstraps, 1);
  EXPECT_THAT(world.host(1).database.tokens, ElementsAre("join-rsync 1"));
}

TEST_F(GaleraTest, RemovesStaleTokenWhileBootstrapWaits) {
  contexts[0].assigned = false;
  world.host(0).files[kToken] = "bootstrap-empty 1\n";
  pass(0);
  EXPECT_FALSE(world.host(0).has(kToken));
}

TEST_F(GaleraTest, RefusesStaleEpoch) {
  bring_up();
  contexts[0].persistent_state.epoch = 3;
  EXPECT_THAT(pass(0), RefusesWith(Reason::StaleEpoch, "bootstrap attempt 3"));
  contexts[0].persistent_state.epoch = 1;
  world.host(0).files["/opt/mysql/control/epoch"] = "5\n";
  EXPECT_THAT(pass(0), RefusesWith(Reason::StaleEpoch, "bootstrap attempt 5"));
}

TEST_F(GaleraTest, RefusesDataWithWrongUuidWithoutChangingIt) {
  bring_up();
  world.host(1).docker.crash("db-sw2", 137);
  const auto before = world.host(1).files;
  contexts[1].spec.galera.state_uuid = kForeign;
  EXPECT_THAT(pass(1), RefusesWith(Reason::DataUuidMismatch));
  EXPECT_EQ(world.host(1).files, before);
}

TEST_F(GaleraTest, WritesPinnedUuidForStartProgram) {
  bring_up();
  for (std::size_t i = 0; i < contexts.size(); ++i) {
    const auto& spec = contexts[i].spec;
    ASSERT_NE(spec.galera.state_uuid, "");
    EXPECT_EQ(world.host(i).files.at(database::control_file(spec, database::kClusterUuidName)),
              spec.galera.state_uuid + "\n");
  }
}

TEST_F(GaleraTest, RefusesRunningMemberWithWrongUuid) {
  bring_up();
  for (auto& member : cluster.galera.members) member.second.uuid = kForeign;
  EXPECT_THAT(pass(1), AllOf(RefusesWith(Reason::MemberUuidMismatch),
                             HasSubstr("skep ssh sw2 -- docker stop db-sw2\n"),
                             HasSubstr("on every node with this error")));
}

TEST_F(GaleraTest, MemberBelowHighWaterMarkIsNotReady) {
  bring_up();
  contexts[1].persistent_state.highest_seqno = 1000;
  EXPECT_THAT(pass(1), WaitsWith(Reason::MemberBehindHighWaterMark, "1000"));
}

TEST_F(GaleraTest, RestartsMemberWithoutAppliers) {
  bring_up();
  cluster.galera.members.at("sw2").state = "Joined";
  cluster.galera.members.at("sw2").appliers = 1;
  EXPECT_THAT(pass(1), WaitsWith(Reason::MemberSyncing)) << "wsrep_slave_threads was lowered";
  cluster.galera.members.at("sw2").appliers = 0;
  (void)pass(1);
  EXPECT_THAT(changes, Contains("stop MariaDB: it no longer replicates"));
  // Its shutdown never finishes, so the usual grace period would cost the full 300 s.
  EXPECT_THAT(posted, Contains("/containers/db-sw2/stop?t=10"));
}

TEST_F(GaleraTest, StopsMemberThatHangsInShutdown) {
  bring_up();
  cluster.galera.members.at("sw2").state = "Joined";
  cluster.galera.members.at("sw2").appliers = 0;
  world.host(1).database.notify(ServerState::Stopping);
  (void)pass(1, after(pass(1), Duration(900'000)));
  EXPECT_THAT(posted, Contains("/containers/db-sw2/stop?t=10"));
}

TEST_F(GaleraTest, RemovesDamagedGcacheAndRestarts) {
  bring_up();
  world.host(1).files[kCache] = "torn";
  EXPECT_EQ(pass(1), "");
  ASSERT_TRUE(world.host(1).files.contains(kCache)) << "there is no sign of damage yet";

  disconnect_over_damage(1);
  (void)pass(1);
  EXPECT_FALSE(world.host(1).files.contains(kCache));
  EXPECT_THAT(posted, Contains("/containers/db-sw2/stop?t=10"));
  EXPECT_EQ(run(1), "");
}

TEST_F(GaleraTest, RestartsInaccessibleMemberOnlyAfterItDisconnects) {
  bring_up();
  cluster.galera.members.at("sw2").locked_out = true;
  append_log("Applier thread exiting ret: 6 thd: 1");
  (void)pass(1);
  EXPECT_THAT(changes, Not(Contains(HasSubstr("stop MariaDB")))) << "it may serve";

  disconnect_over_damage(1);
  (void)pass(1);
  EXPECT_THAT(changes, Contains("stop MariaDB: it no longer replicates"));
}

TEST_F(GaleraTest, DoesNotStopMemberOnSqlTimeout) {
  bring_up();
  append_log("Applier thread exiting ret: 6 thd: 1");
  answers_sql = false;
  (void)pass(1);
  EXPECT_THAT(changes, Not(Contains(HasSubstr("stop MariaDB"))));
}

TEST_F(GaleraTest, RemovesDamagedGcacheAfterCrash) {
  bring_up();
  world.host(1).files[kCache] = "torn";
  disconnect_over_damage(1);
  world.host(1).docker.crash("db-sw2", 134);
  EXPECT_EQ(run(1), "");
  EXPECT_FALSE(world.host(1).files.contains(kCache));
}

TEST_F(GaleraTest, KeepsTheGcacheAfterACleanExitThatWasNotAnnounced) {
  bring_up();
  world.host(1).files[kCache] = "intact";
  world.host(1).database.notify(ServerState::Disconnected);
  world.host(1).docker.crash("db-sw2", 0);
  EXPECT_EQ(run(1), "");
  EXPECT_TRUE(world.host(1).has(kCache));
}

TEST_F(GaleraTest, ExplainsDamagedDonorGcacheAndRetries) {
  bring_up();
  cluster.galera.members.at("sw2").state = "Joining";
  disconnect_over_damage(1);
  const std::string outcome = pass(1);
  EXPECT_THAT(outcome, WaitsWith(Reason::TransferInterrupted, kCache));
  EXPECT_THAT(posted, Not(Contains(HasSubstr("/stop"))));
  (void)pass(1, after(outcome, Duration(60'000)));
  EXPECT_THAT(posted, Contains("/containers/db-sw2/stop?t=10"));
}

TEST_F(GaleraTest, DoesNotInterruptShutdownWhenAppliersExit) {
  bring_up();
  cluster.galera.members.at("sw2").state = "Joined";
  world.host(1).database.notify(ServerState::Stopping);
  cluster.galera.members.at("sw2").appliers = 0;
  (void)pass(1);
  EXPECT_THAT(changes, Not(Contains(HasSubstr("stop MariaDB"))));
}

// Both other members lose power during its IST.
TEST_F(GaleraTest, KillsStalledJoinerAfterQuorumLoss) {
  bring_up();
  cluster.galera.members.at("sw2").state = "Joining";
  (void)pass(1);
  (void)pass(1, after(pass(1), Duration(600'000)));
  EXPECT_THAT(changes, IsEmpty());

  cluster.galera.members.at("sw2").cut_off = true;
  const std::string outcome = pass(1);
  EXPECT_THAT(outcome, WaitsWith(Reason::TransferInterrupted));
  (void)pass(1, after(outcome, Duration(60'000)));
  EXPECT_THAT(world.host(1).docker.changes, Contains("POST /containers/db-sw2/kill"));
}

TEST_F(GaleraTest, StopsAStalledJoinerWithQuorumMuchLater) {
  bring_up();
  cluster.galera.members.at("sw2").state = "Joining";
  (void)pass(1, after(pass(1), Duration(900'000)));
  EXPECT_THAT(posted, Contains("/containers/db-sw2/stop?t=10"));
}

// No other member may have those write sets any more.
TEST_F(GaleraTest, LetsAJoinerWithoutQuorumApplyWhatItHasReceived) {
  bring_up();
  auto& member = cluster.galera.members.at("sw2");
  member.cut_off = true;
  member.state = "Joined";
  (void)pass(1, after(pass(1), Duration(3'600'000)));
  EXPECT_THAT(changes, IsEmpty());

  member.state = "Joining";
  const WaitHistory waited = after(pass(1), Duration(3'600'000));
  ++member.rows_changed;
  (void)pass(1, waited);
  EXPECT_THAT(changes, IsEmpty());
}

TEST_F(GaleraTest, LetsAJoinerFinishALongAlter) {
  bring_up();
  auto& member = cluster.galera.members.at("sw2");
  member.state = "Joining";
  const WaitHistory waited = after(pass(1), Duration(3'600'000));
  ++member.ddl_progress;
  EXPECT_THAT(pass(1, waited), WaitsWith(Reason::MemberSyncing));
  EXPECT_THAT(changes, IsEmpty());
}

TEST_F(GaleraTest, ForgedLogLinesChangeNothing) {
  bring_up();
  world.host(1).files[kCache] = "intact";
  for (const char* line : {"State transfer required", "Received NON-PRIMARY.",
                           "Writeset deserialization failed", "Applier thread exiting ret: 6"}) {
    append_log(line);
  }
  append_log(fakes::reversal_message(26, 25));
  EXPECT_EQ(pass(1), "");
  EXPECT_THAT(changes, IsEmpty());

  // The same client can also use up all connections, so that SQL cannot contradict the log.
  cluster.galera.members.at("sw2").full = true;
  EXPECT_THAT(pass(1), WaitsWith(Reason::SqlTooManyConnections));
  EXPECT_THAT(changes, IsEmpty());

  cluster.galera.members.at("sw2").full = false;
  world.host(1).docker.crash("db-sw2", 137);
  EXPECT_EQ(run(1), "");
  EXPECT_TRUE(world.host(1).has(kCache));
}

TEST_F(GaleraTest, RemovesTheCacheOfAMemberThatKeepsAborting) {
  bring_up();
  for (const auto& [index, exit_code] : {std::pair{1U, 134}, std::pair{2U, 139}}) {
    world.host(index).files[kCache] = "torn";
    for (int aborts = 0; aborts < 3; ++aborts) {
      EXPECT_TRUE(world.host(index).has(kCache));
      world.host(index).docker.crash(container(index), exit_code);
      ASSERT_EQ(run(index), "");
    }
    EXPECT_FALSE(world.host(index).has(kCache)) << exit_code;
  }
}

/// The second member has a table that the others lack.
class InconsistencyTest : public GaleraTest {
 protected:
  void SetUp() override {
    bring_up();
    host.files[in_place] = "rows";
  }

  ClusterHost& host = world.host(1);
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
  host.docker.crash("db-sw2", 137);
  host.files["/opt/mysql/data/ibtmp1"] = "";
  host.files["/opt/mysql/data/grastate.dat"] =
      "uuid: " + std::string(protocol::kZeroUuid) + "\nseqno: -1\n";
  EXPECT_EQ(run(1), "");
  EXPECT_FALSE(host.has(set_aside));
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
std::string saved_view(std::uint64_t number) {
  return "my_uuid: 3c97\n#vwbeg\nview_id: 3 5e11 " + std::to_string(number) +
         "\nbootstrap: 0\nmember: 3c97 0\nmember: 5e11 0\n#vwend\n";
}

/// Kills sw2 and sw3, leaves sw1 with saved view 6, and sets the view in Consul.
void crash_other_members(Networked& world, const std::string& published) {
  world.cluster.quorum.kv[std::string(kViewKey)] = published;
  for (const std::size_t other : {1U, 2U}) {
    world.host(other).docker.crash("db-" + world.host(other).node, 137);
  }
  world.cluster.quorum.serving.clear();
  world.host(0).files["/opt/mysql/data/gvwstate.dat"] = saved_view(6);
}

TEST_F(GaleraTest, StopsEvictedMemberAndDiscardsItsView) {
  bring_up();
  crash_other_members(world, "1 7 5e11 10.77.0.12:3306 10.77.0.13:3306");
  (void)pass(0);
  EXPECT_THAT(changes, Contains("stop MariaDB: it was evicted from the cluster"));
  EXPECT_THAT(changes, Contains("discard the outdated saved view (gvwstate.dat)"));
  EXPECT_FALSE(world.host(0).has("/opt/mysql/data/gvwstate.dat"));
  EXPECT_TRUE(world.host(0).has("/opt/mysql/data/grastate.dat"));
}

TEST_F(GaleraTest, StopsEvictedMemberThatDeniesAgentLogin) {
  bring_up();
  crash_other_members(world, "1 7 5e11 10.77.0.12:3306 10.77.0.13:3306");
  cluster.galera.members.at("sw1").locked_out = true;
  world.host(0).database.notify(ServerState::NonPrimary);
  (void)pass(0);
  EXPECT_THAT(changes, Contains("stop MariaDB: it was evicted from the cluster"));
}

TEST_F(GaleraTest, KillsIsolatedMemberThatDeniesAgentLogin) {
  bring_up();
  crash_other_members(world, "");
  cluster.galera.members.at("sw1").locked_out = true;
  world.host(0).database.notify(ServerState::NonPrimary);
  cluster.quorum.up.clear();
  const std::string message = pass(0);
  EXPECT_THAT(message, WaitsWith(Reason::AwaitingGaleraQuorum));
  (void)pass(0, after(message, kIsolationTimeout));
  EXPECT_THAT(world.host(0).docker.changes, Contains("POST /containers/db-sw1/kill"));
}

TEST_F(GaleraTest, KeepsMemberOfLastViewRunning) {
  bring_up();
  // The published view includes sw1, is not newer than its own, or is from an earlier epoch.
  for (const char* published :
       {"1 7 5e11 10.77.0.11:3306 10.77.0.12:3306", "1 5 5e11 10.77.0.12:3306",
        "1 6 5e11 10.77.0.12:3306", "0 9 5e11 10.77.0.12:3306"}) {
    SCOPED_TRACE(published);
    crash_other_members(world, published);
    world.host(2).on = false;
    EXPECT_THAT(pass(0), WaitsWith(Reason::AwaitingGaleraQuorum));
    EXPECT_EQ(world.host(0).docker.containers.at("db-sw1").status, "running");
    EXPECT_TRUE(world.host(0).has("/opt/mysql/data/gvwstate.dat"));
  }
}

// Once the epoch is recorded, views that it saves are compared with Consul's by number.
TEST_F(GaleraTest, DiscardsOldViewAndRecordsEpochAfterBootstrap) {
  bring_up();
  contexts[1].spec.galera.epoch = 2;
  cluster.quorum.kv[std::string(kViewKey)] = "2 2 77aa 10.77.0.11:3306 10.77.0.13:3306";
  world.host(1).docker.crash("db-sw2", 137);
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] = saved_view(13);
  (void)run(1);
  EXPECT_FALSE(world.host(1).has("/opt/mysql/data/gvwstate.dat"));
  EXPECT_EQ(world.host(1).files["/opt/mysql/control/epoch"], "2\n");

  world.host(1).docker.crash("db-sw2", 137);
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] = saved_view(3);
  (void)run(1);
  EXPECT_TRUE(world.host(1).has("/opt/mysql/data/gvwstate.dat"));
}

TEST_F(GaleraTest, KeepsEvictedMemberRunningWhilePrimaryExists) {
  bring_up();
  crash_other_members(world, "1 7 5e11 10.77.0.12:3306 10.77.0.13:3306");
  cluster.quorum.serving.insert("10.77.0.13");
  EXPECT_THAT(pass(0), WaitsWith(Reason::AwaitingGaleraQuorum));
  EXPECT_EQ(world.host(0).docker.containers.at("db-sw1").status, "running");
}

TEST_F(GaleraTest, RestoresViewOnlyAfterEvictedMemberStops) {
  bring_up();
  crash_other_members(world, "1 7 5e11 10.77.0.12:3306 10.77.0.13:3306");
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] = saved_view(7);
  EXPECT_THAT(run(1), WaitsWith(Reason::EvictedPeerRunning, "sw1"));
  EXPECT_NE(world.host(1).docker.containers.at("db-sw2").status, "running");

  world.host(0).docker.crash("db-sw1", 137);
  (void)run(1);
  EXPECT_EQ(world.host(1).docker.containers.at("db-sw2").status, "running");
}

// If it is only partitioned, its own agent kills it within the timeout.
TEST_F(GaleraTest, WaitsOutTimeoutForUnreachableEvictedMember) {
  bring_up();
  crash_other_members(world, "1 7 5e11 10.77.0.12:3306 10.77.0.13:3306");
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] = saved_view(7);
  world.host(0).power_off();
  const std::string message = run(1);
  EXPECT_THAT(message, WaitsWith(Reason::EvictedPeerUnreachable));
  EXPECT_NE(world.host(1).docker.containers.at("db-sw2").status, "running");
  (void)pass(1, after(message, kIsolatedPeerTimeout));
  EXPECT_EQ(world.host(1).docker.containers.at("db-sw2").status, "running");
}

TEST_F(GaleraTest, KillsMemberWithoutQuorumOrConsulLeader) {
  bring_up();
  crash_other_members(world, "");
  const auto up = std::exchange(cluster.quorum.up, {});
  const std::string message = pass(0);
  EXPECT_THAT(message, WaitsWith(Reason::AwaitingGaleraQuorum));
  (void)pass(0, after(message, kIsolationTimeout));
  EXPECT_THAT(changes, Contains("kill MariaDB: it has neither quorum nor a Consul leader"));
  // A kill keeps the saved view, which the other two need if they only lost power.
  EXPECT_THAT(world.host(0).docker.changes, Contains("POST /containers/db-sw1/kill"));
  cluster.quorum.up = up;
}

/// Returns a gvwstate.dat with all three members.
std::string full_view(std::uint64_t number) {
  std::string text = saved_view(number);
  return text.insert(text.find("#vwend"), "member: 77aa 0\n");
}

const std::string kKillSurvivor =
    "kill MariaDB so that the cluster restarts from the highest seqno";

/// Makes sw1 the only running member of a view of all three.
void leave_sole_survivor(Networked& world) {
  crash_other_members(world, "1 6 5e11 10.77.0.11:3306 10.77.0.12:3306 10.77.0.13:3306");
  for (auto& host : world.cluster.hosts) host->files["/opt/mysql/data/gvwstate.dat"] = full_view(6);
}

TEST_F(GaleraTest, KillsSurvivorBeforeOthersRestart) {
  bring_up();
  leave_sole_survivor(world);
  EXPECT_THAT(run(1), WaitsWith(Reason::SavedViewPeersRunning, "sw1"));

  (void)pass(0);
  EXPECT_THAT(changes, Contains(kKillSurvivor));
  EXPECT_TRUE(world.host(0).has("/opt/mysql/data/gvwstate.dat"));
}

// A peer's closed port may only mean that it is receiving an SST.
TEST_F(GaleraTest, NonPrimaryJoinerIsNotTreatedAsSurvivor) {
  bring_up();
  leave_sole_survivor(world);
  cluster.galera.members.at("sw1").state = "Joining";
  EXPECT_THAT(pass(0), WaitsWith(Reason::TransferInterrupted));
}

// The peer may be running behind a partition, and the view cannot be restored without it.
TEST_F(GaleraTest, NeitherStopsNorStartsWhileViewPeerIsUnreachable) {
  bring_up();
  leave_sole_survivor(world);
  world.host(2).power_off();
  EXPECT_THAT(run(0), WaitsWith(Reason::AwaitingGaleraQuorum));

  world.host(0).docker.crash("db-sw1", 137);
  const std::string message = run(1);
  EXPECT_THAT(message, WaitsWith(Reason::SavedViewPeersUnreachable, "sw3"));
  EXPECT_EQ(pass(1, after(message, std::chrono::hours(1))), message);
}

// Connections pile up on a member without quorum.
TEST_F(GaleraTest, KillsSurvivorWithTooManyConnections) {
  bring_up();
  leave_sole_survivor(world);
  cluster.galera.members.at("sw1").full = true;
  (void)pass(0);
  EXPECT_THAT(changes, IsEmpty());

  world.host(0).database.notify(ServerState::NonPrimary);
  (void)pass(0);
  EXPECT_THAT(changes, Contains(kKillSurvivor));
}

// Otherwise it could wait for an outdated view, and keep the others from restoring theirs.
TEST_F(GaleraTest, IsolatedMemberRestartsOnlyWithConsulLeader) {
  bring_up();
  crash_other_members(world, "");
  world.host(0).files["/opt/mysql/data/gvwstate.dat"] = full_view(6);
  const auto up = std::exchange(cluster.quorum.up, {});
  const std::string message = pass(0);
  EXPECT_THAT(pass(0, after(message, kIsolationTimeout)), WaitsWith(Reason::AwaitingConsulLeader));
  EXPECT_NE(world.host(0).docker.containers.at("db-sw1").status, "running");

  cluster.quorum.up = up;
  (void)run(0);
  EXPECT_EQ(world.host(0).docker.containers.at("db-sw1").status, "running");
}

// The others evicted it during a slow recovery, then lost power. They now wait for it to stop.
TEST_F(GaleraTest, StopsMemberWaitingForOutdatedView) {
  bring_up();
  crash_other_members(world, "");
  world.host(0).files["/opt/mysql/data/gvwstate.dat"] = full_view(6);
  world.host(0).docker.crash("db-sw1", 137);
  world.host(0).database.socket_closed = true;
  (void)run(0);
  ASSERT_EQ(world.host(0).docker.containers.at("db-sw1").status, "running");

  const std::string later = "1 7 5e11 10.77.0.12:3306 10.77.0.13:3306";
  cluster.quorum.kv[std::string(kViewKey)] = later;
  cluster.quorum.serving.insert("10.77.0.13");
  (void)pass(0);
  EXPECT_EQ(world.host(0).docker.containers.at("db-sw1").status, "running");

  cluster.quorum.serving.clear();
  (void)pass(0);
  EXPECT_THAT(changes, Contains("stop MariaDB: it is waiting to restore an outdated view"));
  EXPECT_NE(world.host(0).docker.containers.at("db-sw1").status, "running");
}

// Galera restores a view only if no other member is connected.
TEST_F(GaleraTest, MemberOutsideLastViewStartsOnceOthersServe) {
  bring_up();
  crash_other_members(world, "1 7 5e11 10.77.0.12:3306 10.77.0.13:3306");
  world.host(0).docker.crash("db-sw1", 137);
  const std::string message = run(0);
  EXPECT_THAT(message, WaitsWith(Reason::AwaitingPrimary));
  EXPECT_FALSE(world.host(0).has("/opt/mysql/data/gvwstate.dat"));
  EXPECT_NE(world.host(0).docker.containers.at("db-sw1").status, "running");

  cluster.quorum.serving.insert("10.77.0.13");
  (void)pass(0, after(message, Duration(0)));
  EXPECT_EQ(world.host(0).docker.containers.at("db-sw1").status, "running");
}

// The evicted node's name has since been misspelled in skep.yaml.
TEST_F(GaleraTest, WaitsForEvictedMemberMissingFromConfig) {
  bring_up();
  crash_other_members(world, "1 7 5e11 10.77.0.12:3306 10.77.0.13:3306 -10.77.0.11:3306");
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] = saved_view(7);
  contexts[1].spec.peers.erase(contexts[1].spec.peers.begin());
  EXPECT_THAT(run(1), WaitsWith(Reason::EvictedPeerRunning, "10.77.0.11"));
  EXPECT_NE(world.host(1).docker.containers.at("db-sw2").status, "running");
}

TEST_F(GaleraTest, WaitsForConsulLeaderBeforeRestoringView) {
  bring_up();
  crash_other_members(world, "1 7 5e11 10.77.0.12:3306 10.77.0.13:3306");
  world.host(0).docker.crash("db-sw1", 137);
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] = saved_view(7);
  const auto up = std::exchange(cluster.quorum.up, {});
  EXPECT_THAT(run(1), WaitsWith(Reason::AwaitingConsulLeader));
  cluster.quorum.up = up;
  (void)run(1);
  EXPECT_EQ(world.host(1).docker.containers.at("db-sw2").status, "running");
}

class PublishViewTest : public testing::Test {
 protected:
  PublishViewTest() {
    facts.status = Status{.state = "Synced", .cluster_status = "Primary", .ready = true};
    facts.status->members.addresses = {"10.77.0.11:3306", "10.77.0.12:3306"};
    facts.view = {.self = "10.77.0.11:3306", .epoch = 1, .saved = SavedView{7, "5e11", 2}};
    facts.view.consul_available = true;
  }

  Facts facts;
};

TEST_F(PublishViewTest, PublishesBeforeChangesThatCanBlock) {
  ASSERT_FALSE(facts.config);  // Writing the configuration is pending too.
  const auto publication = decide(facts, {.spec = support::context_of(0).spec});
  ASSERT_TRUE(publication && std::holds_alternative<Change>(*publication));
  EXPECT_TRUE(std::get<Change>(*publication).publish_only);
  EXPECT_EQ(std::get<CallConsul>(std::get<Change>(*publication).effect).body,
            "1 7 5e11 10.77.0.11:3306 10.77.0.12:3306");

  // During a view change, the file and the SQL status disagree.
  facts.view.saved->members = 3;
  EXPECT_FALSE(publish_view(facts, {}));
}

TEST_F(PublishViewTest, ListsEvictedMembersUntilTheyRejoin) {
  facts.view.published = parse_view("1 6 5e11 10.77.0.11:3306 10.77.0.13:3306 -10.77.0.14:3306");
  EXPECT_EQ(std::get<CallConsul>(publish_view(facts, {})->effect).body,
            "1 7 5e11 10.77.0.11:3306 10.77.0.12:3306 -10.77.0.13:3306 -10.77.0.14:3306");
  facts.status->members.addresses.emplace_back("10.77.0.13:3306");
  facts.view.saved->members = 3;
  EXPECT_EQ(std::get<CallConsul>(publish_view(facts, {})->effect).body,
            "1 7 5e11 10.77.0.11:3306 10.77.0.12:3306 10.77.0.13:3306 -10.77.0.14:3306");
}

TEST_F(PublishViewTest, OverwritesOnlyAnImpossibleEpoch) {
  facts.view.published = parse_view("2 1 5e11 10.77.0.13:3306");
  EXPECT_FALSE(publish_view(facts, {.assigned = true}));
  facts.view.published->epoch = 999;
  EXPECT_FALSE(publish_view(facts, {.assigned = false}));
  EXPECT_TRUE(publish_view(facts, {.assigned = true}));
}

TEST_F(PublishViewTest, SavesViewLocallyUntilConsulHasLeader) {
  facts.view.consul_available = false;
  const auto local_write = publish_view(facts, {});
  ASSERT_TRUE(local_write);
  facts.view.pending = parse_view(std::get<ReplaceFile>(local_write->effect).text);
  EXPECT_FALSE(publish_view(facts, {}));

  facts.view.consul_available = true;
  facts.status.reset();
  const auto publication = publish_view(facts, {});
  ASSERT_TRUE(publication);
  EXPECT_EQ(std::get<CallConsul>(publication->effect).body, serialize(*facts.view.pending));
  facts.view.published = facts.view.pending;
  EXPECT_FALSE(publish_view(facts, {}));
}

// The member with the highest seqno died before another had its rows.
TEST_F(GaleraTest, DoesNotRestorePartialViewThatNeverServed) {
  bring_up();
  crash_other_members(world, "1 6 5e11 10.77.0.11:3306 10.77.0.12:3306 10.77.0.13:3306");
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] = saved_view(7);
  EXPECT_THAT(run(1), WaitsWith(Reason::SavedViewNotServed));
  EXPECT_NE(world.host(1).docker.containers.at("db-sw2").status, "running");
  EXPECT_FALSE(found.restorable_view);
  EXPECT_EQ(found.last_view, (SavedView{7, "5e11", 2}));

  // A full view is restored, because no other node can have newer rows.
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] =
      std::string(saved_view(7)).insert(saved_view(7).find("#vwend"), "member: 77aa 0\n");
  world.host(0).docker.crash("db-sw1", 137);
  EXPECT_THAT(pass(1),
              AllOf(Not(WaitsWith(Reason::SavedViewNotServed)), Not(HasSubstr("a Primary"))));
  EXPECT_EQ(world.host(1).docker.containers.at("db-sw2").status, "running");
}

TEST_F(GaleraTest, ViewIsPartialEvenIfMissingNodeLeftConfig) {
  bring_up();
  crash_other_members(world,
                      "1 6 5e11 10.77.0.11:3306 10.77.0.12:3306 10.77.0.13:3306 10.77.0.14:3306");
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] =
      std::string(saved_view(7)).insert(saved_view(7).find("#vwend"), "member: 77aa 0\n");
  EXPECT_THAT(run(1), WaitsWith(Reason::SavedViewNotServed));
  EXPECT_NE(world.host(1).docker.containers.at("db-sw2").status, "running");
}

TEST_F(GaleraTest, MemberWithUnservedViewJoinsOnceNewerViewIsPublished) {
  bring_up();
  crash_other_members(world, "1 6 5e11 10.77.0.11:3306 10.77.0.12:3306 10.77.0.13:3306");
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] = saved_view(7);
  // A registration in Consul is not enough: it may be left from an evicted member.
  cluster.quorum.serving.insert("10.77.0.13");
  EXPECT_THAT(run(1), WaitsWith(Reason::SavedViewNotServed));
  cluster.quorum.kv[std::string(kViewKey)] = "1 8 5e11 10.77.0.13:3306";
  (void)run(1);
  EXPECT_EQ(world.host(1).docker.containers.at("db-sw2").status, "running");
}

TEST(LastViewTest, ViewOfEarlierEpochIsOutdatedDespiteHigherNumber) {
  LastView view{
      .self = "10.0.0.1:1", .epoch = 3, .started_epoch = 1, .saved = SavedView{13, "5e11", 2}};
  view.published = parse_view("3 2 77aa 10.0.0.2:1 10.0.0.3:1");
  EXPECT_TRUE(view.is_evicted());
  // If the saved view is known to be from this epoch, the published one is older.
  view.pending = parse_view("3 13 5e11 10.0.0.1:1 10.0.0.2:1");
  EXPECT_FALSE(view.is_evicted());
  view.pending.reset();
  view.started_epoch = 3;
  EXPECT_FALSE(view.is_evicted());
  view.published = parse_view("3 14 5e11 10.0.0.2:1 10.0.0.3:1");
  EXPECT_TRUE(view.is_evicted());
}

TEST(LastViewTest, SerializationRoundTrips) {
  const View view{.epoch = 3,
                  .number = 12,
                  .uuid = "5e11",
                  .addresses = {"10.77.0.11:3306", "10.77.0.12:3306"},
                  .evicted = {"10.77.0.13:3306"}};
  EXPECT_EQ(parse_view(serialize(view)), view);
  EXPECT_TRUE((View{.epoch = 4, .number = 1}.is_after(view)));
  EXPECT_FALSE(view.is_after(view));
  for (const char* text : {"", "3", "3 12", "3 12 5e11", "x 12 5e11 10.0.0.1:1",
                           "3 12 5e11 -10.0.0.1:1", "[{\"Key\": 1}]"}) {
    EXPECT_FALSE(parse_view(text)) << text;
  }
}

TEST(LastViewTest, RejectsAddressesThatNoMemberCanHave) {
  for (const std::string address : {"example.com:3306", "169.254.169.254:80", "127.0.0.1:3306",
                                    "10.0.0.2", "10.0.0.2:70000", "-$(id):1"})
    EXPECT_FALSE(parse_view("3 12 5e11 10.0.0.1:3306 " + address)) << address;
}

TEST(LastViewTest, RejectsTruncatedSavedView) {
  const std::string text = saved_view(12);
  EXPECT_EQ(parse_saved_view(text), (SavedView{.number = 12, .uuid = "5e11", .members = 2}));
  for (std::size_t end = 0; end + 1 < text.size(); ++end) {
    EXPECT_FALSE(parse_saved_view(text.substr(0, end))) << text.substr(0, end);
  }
}

TEST_F(GaleraTest, BacksOffInCrashLoop) {
  bring_up();
  for (int i = 0; i < 3; ++i) {
    world.host(1).docker.crash("db-sw2", 1);
    run(1);
  }
  world.host(1).docker.crash("db-sw2", 1);
  EXPECT_THAT(pass(1),
              WaitsWith(Reason::MemberCrashLoop, "exited with code 1 and has failed 4 times"));
}

TEST_F(GaleraTest, ExplainsKillAndRestartsAfterEviction) {
  bring_up();
  cluster.quorum.kv[std::string(kViewKey)] = "1 3 5e11 10.77.0.11:3306 10.77.0.12:3306";
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] = saved_view(3);
  world.host(1).docker.crash("db-sw2", 137);
  EXPECT_THAT(run(1), WaitsWith(Reason::AwaitingEviction, "MariaDB was killed (signal 9)"));
  cluster.quorum.kv[std::string(kViewKey)] = "1 4 5e11 10.77.0.11:3306";
  pass(1);
  EXPECT_THAT(changes, Contains("start db-sw2"));
}

// This happens if the other agents cannot log in to their members.
TEST_F(GaleraTest, DiscardsViewIfServingMembersPublishNone) {
  bring_up();
  world.host(1).files["/opt/mysql/data/gvwstate.dat"] = full_view(3);
  world.host(1).docker.crash("db-sw2", 137);
  const std::string message = run(1);
  (void)pass(1, after(message, kIsolationTimeout));
  EXPECT_THAT(changes, ElementsAre(HasSubstr("discard the outdated saved view"), "start db-sw2"));
}

TEST_F(GaleraTest, QuotesCauseOfAbortInsteadOfLastLogLine) {
  bring_up();
  auto& docker = world.host(1).docker;
  docker.crash("db-sw2", 1);
  ASSERT_EQ(run(1), "");
  docker.crash("db-sw2", 1);
  auto& member = docker.containers.at("db-sw2");
  for (const char* line : {"[ERROR] Fatal error: Illegal or unknown default time zone 'Mars'",
                           "[ERROR] Aborting", "Warning: Memory not freed: 280"}) {
    member.log.push_back(member.finished_at + " " + line);
  }
  EXPECT_THAT(pass(1), HasSubstr("log says: [ERROR] Fatal error: Illegal or unknown default time"));
}

TEST_F(GaleraTest, ReportsOnlyTransfersThatFailed) {
  bring_up();
  auto& docker = world.host(1).docker;
  docker.crash("db-sw2", 1);
  ASSERT_EQ(run(1), "");
  docker.crash("db-sw2", 1);
  ASSERT_THAT(pass(1), WaitsWith(Reason::MemberCrashLoop, "2 times"));
  EXPECT_EQ(found.failed_transfer,
            (protocol::FailedTransfer{protocol::TransferKind::Ist,
                                      docker.containers.at("db-sw2").finished_at}));
  auto& member = docker.containers.at("db-sw2");
  member.log.push_back(member.finished_at + " Synchronized with group, ready for connections");
  ASSERT_THAT(pass(1), WaitsWith(Reason::MemberCrashLoop, "2 times"));
  EXPECT_FALSE(found.failed_transfer);
}

TEST_F(GaleraTest, PowerCutsDoNotCountAsCrashes) {
  bring_up();
  for (int i = 0; i < 6; ++i) {
    world.host(1).docker.crash("db-sw2", 255);
    ASSERT_EQ(run(1), "");
  }
  EXPECT_FALSE(world.host(1).has("/run/skep/crashes"));
}

TEST_F(GaleraTest, RestartsMemberDespiteFullSystemDisk) {
  bring_up();
  ClusterHost& host = world.host(1);
  host.docker.crash("db-sw2", 137);
  const GaleraReconciler reconciler(contexts[1]);
  Runner runner(reconciler);
  while (auto effect = runner.next()) {
    const auto* file = std::get_if<ReplaceFile>(&*effect);
    const bool full = file != nullptr && file->path.starts_with("/var/lib/");
    runner.on_result(full ? EffectResult(Error{Code::Unavailable, "No space left on device"})
                          : host.execute(*effect));
  }
  EXPECT_EQ(host.docker.containers.at("db-sw2").status, "running");
  EXPECT_TRUE(host.has("/run/skep/crashes"));
}

TEST_F(GaleraTest, DownResetsCrashCount) {
  bring_up();
  world.host(1).docker.crash("db-sw2", 1);
  ASSERT_EQ(run(1), "");
  ASSERT_TRUE(world.host(1).has("/run/skep/crashes"));
  contexts[1].spec.down = true;
  ASSERT_EQ(run(1), "");
  EXPECT_FALSE(world.host(1).has("/run/skep/crashes"));
}

TEST_F(GaleraTest, KeepsMemberWithTooManyConnectionsInService) {
  bring_up();
  cluster.galera.members.at("sw2").full = true;
  EXPECT_THAT(pass(1), WaitsWith(Reason::SqlTooManyConnections));
  EXPECT_THAT(changes, IsEmpty());
  EXPECT_TRUE(world.host(1).consul.services.contains("galera"));

  // Connections also pile up without quorum. Such a member must not appear to be serving.
  world.host(1).database.notify(ServerState::NonPrimary);
  (void)pass(1);
  EXPECT_FALSE(world.host(1).consul.services.contains("galera"));
}

TEST_F(GaleraTest, KeepsMemberThatDeniesAgentLoginInService) {
  bring_up();
  cluster.galera.members.at("sw2").locked_out = true;
  EXPECT_THAT(pass(1), WaitsWith(Reason::AgentLockedOut,
                                 "ALTER USER root@localhost IDENTIFIED VIA unix_socket"));
  EXPECT_THAT(changes, IsEmpty());
  EXPECT_TRUE(world.host(1).consul.services.contains("galera"));
}

TEST_F(GaleraTest, ReportsPausedContainerWithoutUnpausingIt) {
  bring_up();
  world.host(1).docker.containers.at("db-sw2").status = "paused";
  world.host(1).docker.changes.clear();
  answers_sql = false;
  EXPECT_THAT(pass(1), WaitsWith(Reason::MemberFrozen, "skep ssh sw2 -- docker unpause db-sw2"));
  EXPECT_THAT(world.host(1).docker.changes, IsEmpty());
  EXPECT_FALSE(world.host(1).consul.services.contains("galera"));
}

TEST_F(GaleraTest, DeregistersStoppedMember) {
  bring_up();
  world.host(1).docker.crash("db-sw2", 1);
  world.host(1).docker.fail_start("db-sw2", "network mariadb not found", 1);
  EXPECT_THAT(pass(1), FailsWith(Reason::ChangeFailed));
  EXPECT_FALSE(world.host(1).consul.services.contains("galera"));
}

TEST_F(GaleraTest, RecreatesContainerAfterNetworkError) {
  bring_up();
  world.host(1).docker.crash("db-sw2", 137);
  world.host(1).docker.fail_start("db-sw2", "network mariadb not found", 1,
                                  /*leave_endpoint=*/true);
  EXPECT_THAT(pass(1), HasSubstr("network mariadb not found"));
  ASSERT_EQ(run(1), "");
  EXPECT_THAT(world.host(1).docker.changes, Contains("POST /networks/mariadb/disconnect"));
  EXPECT_THAT(world.host(1).docker.changes, Contains("DELETE /containers/db-sw2?force=true"));
  EXPECT_THAT(world.host(1).database.tokens, ElementsAre("join-rsync 1"));
}

TEST_F(GaleraTest, RecreatesTheSameContainerAfterAnOnlineChange) {
  bring_up();
  const std::string before = world.host(1).docker.containers.at("db-sw2").body;
  Context& context = contexts[1];
  context.spec.galera.settings = {"max_connections=900"};
  world.host(1).docker.crash("db-sw2", 137);
  // Force the container to be recreated.
  world.host(1).docker.fail_start("db-sw2", "network mariadb not found", 1);
  EXPECT_THAT(pass(1), HasSubstr("network mariadb not found"));
  ASSERT_EQ(run(1), "");
  EXPECT_THAT(world.host(1).docker.changes, Contains("DELETE /containers/db-sw2?force=true"));
  EXPECT_EQ(world.host(1).docker.containers.at("db-sw2").body, before);
}

void cut_power_during_start(ClusterHost& host, const std::string& member) {
  host.docker.interrupt_start(member);
  host.power_cut();
  host.consul.start("consul", {});
}

TEST_F(GaleraTest, RestartsDockerIfItLeakedClientPort) {
  bring_up();
  world.host(1).docker.crash("db-sw2", 137);
  cut_power_during_start(world.host(1), "db-sw2");
  const std::string before = world.host(1).service.invocation;
  for (int start = 0; start < 3; ++start) {
    EXPECT_THAT(pass(1), HasSubstr("port is already allocated")) << start;
    EXPECT_EQ(world.host(1).service.invocation, before) << start;
  }
  ASSERT_EQ(run(1), "");
  EXPECT_NE(world.host(1).service.invocation, before);
  EXPECT_EQ(cluster.galera.primary().size(), 3U);
  EXPECT_EQ(cluster.galera.bootstraps, 1);
}

TEST_F(GaleraTest, RestartsDockerAfterRepeatedAttachFailures) {
  bring_up();
  world.host(1).docker.crash("db-sw2", 137);
  const std::string before = world.host(1).service.invocation;
  // Docker's error text varies between attempts.
  for (const char* message : {"attaching to network failed, make sure your network options are",
                              "Could not attach to network mariadb: context deadline exceeded",
                              "Could not attach to network mariadb: context deadline exceeded"}) {
    world.host(1).docker.fail_start("db-sw2", message, 1);
    EXPECT_THAT(pass(1), HasSubstr(message));
    EXPECT_EQ(world.host(1).service.invocation, before);
  }
  ASSERT_EQ(run(1), "");
  EXPECT_NE(world.host(1).service.invocation, before);
}

TEST_F(GaleraTest, DoesNotRestartDockerIfPortIsReallyInUse) {
  bring_up();
  world.host(1).docker.crash("db-sw2", 137);
  cut_power_during_start(world.host(1), "db-sw2");
  world.host(1).foreign_port = 3306;
  const std::string before = world.host(1).service.invocation;
  EXPECT_THAT(pass(1), HasSubstr("port is already allocated"));
  EXPECT_THAT(run(1), RefusesWith(Reason::PortInUse, "3306 on 10.77.0.12"));
  EXPECT_EQ(world.host(1).service.invocation, before);
  // The other process releases the port.
  world.host(1).foreign_port = 0;
  ASSERT_EQ(run(1), "");
}

TEST_F(GaleraTest, RecreatesContainerWithWrongAddress) {
  bring_up();
  world.host(1).docker.crash("db-sw2", 137);
  world.host(1).docker.assign_wrong_address("db-sw2");
  ASSERT_EQ(run(1), "");
  EXPECT_EQ(world.host(1).docker.containers.at("db-sw2").address, "10.78.0.12");
  EXPECT_EQ(cluster.galera.primary().size(), 3U);
}

TEST_F(GaleraTest, ServingMemberWithWrongAddressNeedsPermit) {
  bring_up();
  world.host(1).docker.containers.at("db-sw2").address = "10.78.0.160";
  const GaleraReconciler reconciler(contexts[1]);
  Runner runner(reconciler);
  while (auto effect = runner.next()) {
    if (runner.is_changing()) break;
    runner.on_result(world.host(1).execute(*effect));
  }
  EXPECT_TRUE(runner.is_disruptive());
  EXPECT_THAT(runner.describe(), HasSubstr("has address 10.78.0.160 instead of 10.78.0.12"));
  ASSERT_EQ(run(1), "");
  EXPECT_EQ(world.host(1).docker.containers.at("db-sw2").address, "10.78.0.12");
  EXPECT_THAT(world.host(1).docker.changes, Contains(HasSubstr("db-sw2/stop")));
}

TEST_F(GaleraTest, UnresponsiveMemberWithWrongAddressStopsGracefully) {
  bring_up();
  world.host(1).docker.containers.at("db-sw2").address = "10.78.0.160";
  world.host(1).docker.changes.clear();
  answers_sql = false;
  (void)pass(1);
  ASSERT_FALSE(world.host(1).docker.changes.empty());
  EXPECT_THAT(world.host(1).docker.changes.front(), HasSubstr("db-sw2/stop"));
}

// A joining member gets no permit, and this one would never finish joining.
TEST_F(GaleraTest, StartingMemberWithWrongAddressNeedsNoPermit) {
  bring_up();
  world.host(1).docker.containers.at("db-sw2").address = "10.78.0.160";
  world.host(1).database.socket_closed = true;
  const GaleraReconciler reconciler(contexts[1]);
  Runner runner(reconciler);
  while (auto effect = runner.next()) {
    if (runner.describe().starts_with("remove the MariaDB container")) break;
    runner.on_result(world.host(1).execute(*effect));
  }
  ASSERT_THAT(runner.describe(), HasSubstr("has address 10.78.0.160 instead of 10.78.0.12"));
  EXPECT_FALSE(runner.is_disruptive());
}

TEST_F(GaleraTest, RecreatesRemovedContainerOnExistingData) {
  bring_up();
  world.host(1).execute(docker::remove_container("db-sw2")).value();
  ASSERT_EQ(run(1), "");
  EXPECT_EQ(cluster.galera.bootstraps, 1);
  EXPECT_EQ(found.transfer, protocol::TransferKind::Ist);
}

TEST_F(GaleraTest, RecoversFromFullPowerCutWithoutBootstrap) {
  bring_up();
  cluster.galera.commit();
  for (auto& host : cluster.hosts) host->power_off();
  for (std::size_t i = 0; i < 3; ++i) {
    world.host(i).power_on();
    world.host(i).consul.start("consul", {});
    contexts[i].assigned = false;
  }
  for (int round = 0; round < 10; ++round) {
    for (std::size_t i = 0; i < 3; ++i) pass(i);
  }
  EXPECT_EQ(pass(0) + pass(1) + pass(2), "");
  EXPECT_EQ(cluster.galera.bootstraps, 1);
  EXPECT_EQ(cluster.galera.primary().size(), 3U);
}

TEST_F(GaleraTest, RetriesInterruptedFirstBootstrapInNextEpoch) {
  world.host(0).database.interrupt_next_bootstrap = true;
  EXPECT_THAT(run(0), WaitsWith(Reason::BootstrapInterrupted));
  EXPECT_TRUE(found.bootstrap_interrupted);
  EXPECT_TRUE(found.stateless);
  for (std::size_t i = 0; i < 3; ++i) world.promise(i, 2);
  ASSERT_EQ(run(0), "");
  EXPECT_THAT(world.host(0).database.tokens, ElementsAre("bootstrap-empty 1", "bootstrap-empty 2"));
  EXPECT_EQ(cluster.galera.bootstraps, 1);
}

TEST_F(GaleraTest, ReportsBootstrapNodeThatRestartedAsJoiner) {
  bring_up();
  for (std::size_t i = 0; i < 3; ++i) world.promise(i, 2);
  contexts[0].spec.galera.bootstrap_mode = BootstrapMode::FromPosition;
  for (const std::size_t i : {0U, 1U, 2U}) world.host(i).docker.crash(container(i), 137);
  world.host(0).files["/opt/mysql/control/epoch"] = "2\n";
  world.host(0).database.socket_closed = true;
  EXPECT_THAT(run(0), WaitsWith(Reason::MemberStarting, "IST"));
  EXPECT_TRUE(found.bootstrap_interrupted);
  // Once InnoDB is open, the member is no longer waiting for a cluster.
  world.host(0).files["/opt/mysql/data/ibtmp1"] = "";
  pass(0);
  EXPECT_FALSE(found.bootstrap_interrupted);
  world.host(0).files.erase("/opt/mysql/data/ibtmp1");
  pass(0);
  ASSERT_TRUE(found.bootstrap_interrupted);
  // A bootstrap that has not begun cannot have been interrupted.
  world.host(0).files["/opt/mysql/control/epoch"] = "1\n";
  contexts[0].assigned = false;
  pass(0);
  EXPECT_FALSE(found.bootstrap_interrupted);
}

TEST_F(GaleraTest, BootstrapSkipsCrashBackoff) {
  world.host(0).database.interrupt_next_bootstrap = true;
  world.host(0).files["/run/skep/crashes"] = "6 2026-11-24T10:00:00Z\n";
  pass(0);
  EXPECT_THAT(pass(0), WaitsWith(Reason::BootstrapInterrupted));
  EXPECT_TRUE(found.bootstrap_interrupted);
  for (std::size_t i = 0; i < 3; ++i) world.promise(i, 2);
  EXPECT_THAT(pass(0), Not(WaitsWith(Reason::MemberCrashLoop)));
  EXPECT_FALSE(found.bootstrap_interrupted);
  ASSERT_EQ(run(0), "");
}

TEST_F(GaleraTest, DoesNotRetryRefusedBootstrap) {
  world.host(0).files["/opt/mysql/data/ibdata1"] = kForeign + ":7";
  const std::string message = run(0);
  EXPECT_THAT(message, RefusesWith(Reason::BootstrapRefused, "65"));
  EXPECT_THAT(message, RefusesWith(Reason::BootstrapRefused, "`skep up`"));
  EXPECT_THAT(world.host(0).database.tokens, ElementsAre("bootstrap-empty 1"));
}

TEST_F(GaleraTest, BootstrapsFromPositionAfterCleanShutdown) {
  bring_up();
  for (std::size_t i : {2U, 1U, 0U}) {
    contexts[i].spec.galera.stopped = true;
    ASSERT_EQ(run(i), "");
  }
  const protocol::Position position = found.position.value();
  EXPECT_TRUE(found.stopped);
  EXPECT_FALSE(found.stateless);
  for (std::size_t i = 0; i < 3; ++i) {
    auto& galera = contexts[i].spec.galera;
    galera.stopped = false;
    galera.fresh = false;
    world.promise(i, 2);
    galera.bootstrap_mode = i == 0 ? BootstrapMode::FromPosition : BootstrapMode::None;
    galera.bootstrap_position = position;
  }
  ASSERT_EQ(run(0), "");
  ASSERT_EQ(run(1), "");
  ASSERT_EQ(run(2), "");
  EXPECT_EQ(world.host(0).database.tokens.back(), "bootstrap-from 2 " + to_string(position));
  EXPECT_EQ(cluster.galera.bootstraps, 1);
  EXPECT_FALSE(cluster.galera.two_primaries);
}

TEST_F(GaleraTest, ReportsCoordinatorsReasonWhileGated) {
  contexts[1].spec.galera.run = false;
  contexts[1].spec.wait_message = "the bootstrap on sw1";
  EXPECT_THAT(pass(1), WaitsWith(Reason::AwaitingStartTurn, "the bootstrap on sw1"));
  EXPECT_THAT(world.host(1).docker.containers, IsEmpty());
}

TEST_F(GaleraTest, SettingChangeIsDisruptive) {
  bring_up();
  contexts[1].spec.galera.settings = {"back_log=900"};
  const GaleraReconciler reconciler(contexts[1]);
  Runner runner(reconciler);
  bool disrupted = false;
  while (auto effect = runner.next()) {
    disrupted = disrupted || runner.is_disruptive();
    runner.on_result(world.host(1).execute(*effect));
  }
  EXPECT_TRUE(disrupted);
  ASSERT_EQ(run(1), "");
  EXPECT_EQ(cluster.galera.bootstraps, 1);
}

TEST_F(GaleraTest, DownRemovesTheContainerAndKeepsTheData) {
  bring_up();
  contexts[1].spec.down = true;
  ASSERT_EQ(run(1), "");
  EXPECT_THAT(world.host(1).docker.containers, IsEmpty());
  EXPECT_TRUE(world.host(1).has("/opt/mysql/data/ibdata1"));
  EXPECT_TRUE(world.host(1).has("/opt/mysql/control/epoch"));
  EXPECT_FALSE(world.host(1).consul.services.contains("galera"));
}

TEST_F(GaleraTest, DiscardsCachedPositionBeforeStart) {
  bring_up();
  world.host(1).docker.crash("db-sw2", 137);
  world.host(1).files["/var/lib/skep/position"] = "0 " + kForeign + ":5\n";
  ASSERT_EQ(run(1), "");
  EXPECT_FALSE(world.host(1).has("/var/lib/skep/position"));
}

TEST(GaleraPowerCutTest, BootstrapsOncePerEpochDespitePowerCutAtAnyStep) {
  for (int cut = 0;; ++cut) {
    Networked world;
    support::Reconcilers reconcilers;
    reconcilers.push_back(std::make_unique<GaleraReconciler>(world.contexts[0]));
    const bool ended = support::converge_until_cut(reconcilers, world, cut, support::Cut::During);
    auto again = support::converge(reconcilers, world);
    // After a power cut during a start, Docker fails the next three starts.
    for (int more = 0; !again && more < 4; ++more) again = support::converge(reconcilers, world);
    // Like the coordinator, retry an interrupted bootstrap on the same node in the next epoch.
    if (!again) {
      world.promise(0, 2);
      reconcilers.clear();
      reconcilers.push_back(std::make_unique<GaleraReconciler>(world.contexts[0]));
      again = support::converge(reconcilers, world);
    }
    ASSERT_TRUE(again) << "cut at effect " << cut << ": " << again.error().message;
    EXPECT_EQ(world.cluster.galera.bootstraps, 1) << "cut at effect " << cut;
    for (const auto& [epoch, bootstraps] : world.cluster.galera.bootstraps_by_epoch)
      EXPECT_EQ(bootstraps, 1);
    EXPECT_FALSE(world.host().has(kToken));
    if (ended) break;
  }
}

TEST(GaleraFactsTest, DerivesPhaseAndTransferFromLog) {
  EXPECT_EQ(describe_phase({}), "recovering its position");
  EXPECT_EQ(
      describe_phase({"WSREP: gcomm: connecting to group 'vega'", "x: State transfer required: "}),
      "requesting a state transfer");
  EXPECT_EQ(transfer_kind({"Running: 'wsrep_sst_mariabackup --role 'joiner'", "IST received: x"}),
            protocol::TransferKind::Sst);
  EXPECT_EQ(transfer_kind({"Receiving IST: 3 writesets"}), protocol::TransferKind::Ist);
  EXPECT_EQ(transfer_kind({"an unrelated line"}), protocol::TransferKind::None);
  EXPECT_EQ(transfer_kind(std::vector<std::string>(400, "a truncated log")), std::nullopt);
}

Facts running_member() {
  Facts facts;
  facts.member = docker::Container{.status = "running"};
  return facts;
}

TEST(GaleraSuperviseTest, PollsJoinerSlowlyUntilItLogsSynced) {
  Facts facts = running_member();
  const auto again = [&] {
    return std::get<Wait>(*supervise(facts, {.spec = support::context_of(0).spec})).recheck_after;
  };
  EXPECT_EQ(again(), 2s);
  facts.log = {"t [Note] WSREP: Synchronized with group, ready for connections"};
  EXPECT_EQ(again(), 500ms);
}

TEST(GaleraSuperviseTest, ExplainsHowToSaveRowsOfPrimaryWithoutUuid) {
  Facts facts = running_member();
  facts.status = Status{.state = "Synced", .cluster_status = "Primary", .ready = true};
  facts.status->state_uuid = protocol::kZeroUuid;
  const auto decision = supervise(facts, {.spec = support::context_of(0).spec});
  ASSERT_FALSE(decision);
  EXPECT_THAT(support::outcome_of(decision.error()),
              RefusesWith(Reason::PrimaryWithoutState, "dump"));
  EXPECT_THAT(support::outcome_of(decision.error()),
              HasSubstr("If another node still has the cluster's UUID"));
}

TEST(GaleraFactsTest, MemberIsConnectingUntilItOpensOrReceivesDatabase) {
  Facts facts = running_member();
  EXPECT_FALSE(is_connecting(facts)) << "the start program is still running";
  facts.server_state = ServerState::Connecting;
  EXPECT_TRUE(is_connecting(facts));
  for (bool* progress : {&facts.listens, &facts.data.sst_in_progress, &facts.data.open}) {
    *progress = true;
    EXPECT_FALSE(is_connecting(facts));
    *progress = false;
  }
}

TEST(GaleraFactsTest, AStartingMemberIgnoresSignalsButAStoppingOneDoesNot) {
  Facts facts = running_member();
  facts.server_state = ServerState::Stopping;
  EXPECT_FALSE(ignores_signals(facts)) << "it is flushing its pages";
  facts.server_state = ServerState::Connecting;
  EXPECT_TRUE(ignores_signals(facts)) << "it waits for a donor";
  facts.member->status = "exited";
  EXPECT_FALSE(ignores_signals(facts));
}

TEST(GaleraFactsTest, RejectsMalformedStatus) {
  EXPECT_FALSE(read_status(Rows{{{"one"}}}));
  EXPECT_FALSE(read_status(Rows{}));
  EXPECT_FALSE(read_status(Done{}));
}

TEST_F(GaleraTest, AdmitsTheProxyOfANewNodeWithoutARestart) {
  bring_up();
  posted.clear();
  contexts[1].spec.peers.push_back({NodeId("sw4"), "10.77.0.14", "10.78.0.14"});
  EXPECT_EQ(pass(1), "");
  EXPECT_EQ(cluster.galera.members.at("sw2").proxy_networks,
            "10.77.0.11,10.77.0.12,10.77.0.13,10.77.0.14");
  EXPECT_THAT(posted, IsEmpty());
}

TEST_F(GaleraTest, DoesNotWaitForEvictedMachineThatWasRemoved) {
  bring_up();
  cluster.quorum.kv[std::string(kViewKey)] = "1 6 5e11 10.77.0.11:3306 -10.77.0.19:3306";
  protocol::NodeSpec& spec = contexts[0].spec;
  const auto awaited_peers = [&] {
    std::vector<EffectResult> results;
    for (const Effect& probe : probes(spec)) results.push_back(world.execute(probe));
    for (const Effect& probe : follow_up_probes(spec, results))
      results.push_back(world.execute(probe));
    return read(spec, results).value().view.published.value().evicted;
  };
  EXPECT_THAT(awaited_peers(), ElementsAre("10.77.0.19:3306"));
  spec.removed_peers = {{.node = NodeId("sw9"), .private_address = "10.77.0.19"}};
  EXPECT_THAT(awaited_peers(), IsEmpty());
}

}  // namespace galera_test
}  // namespace skep::agent::galera
