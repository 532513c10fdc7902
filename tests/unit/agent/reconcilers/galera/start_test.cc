// Bootstrapping, joining, reconfiguring and stopping a member.

#include "common/reasons/galera.h"
#include "tests/unit/agent/reconcilers/galera/fixture.h"

namespace skep::agent::galera {
namespace galera_test {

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

TEST_F(GaleraTest, AdmitsTheProxyOfANewNodeWithoutARestart) {
  bring_up();
  posted.clear();
  contexts[1].spec.peers.push_back({NodeId("sw4"), "10.77.0.14", "10.78.0.14"});
  EXPECT_EQ(pass(1), "");
  EXPECT_EQ(cluster.galera.members.at("sw2").proxy_networks,
            "10.77.0.11,10.77.0.12,10.77.0.13,10.77.0.14");
  EXPECT_THAT(posted, IsEmpty());
}

}  // namespace galera_test
}  // namespace skep::agent::galera
