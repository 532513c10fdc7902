#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/reconcilers/docker/swarm/decide.h"
#include "agent/reconcilers/docker/swarm/reconciler.h"
#include "common/reasons/docker.h"
#include "tests/fakes/cluster_host.h"
#include "tests/support/pass_outcome.h"
#include "tests/support/power_cuts.h"

namespace skep::agent::swarm {
namespace swarm_test {

using support::ClusterHost;
using support::FakeCluster;
using support::RefusesWith;
using support::WaitsWith;
using testing::AllOf;
using testing::HasSubstr;

Context joiner(const FakeCluster& cluster, std::size_t index) {
  Context context = support::context_of(index);
  context.spec.swarm.cluster = cluster.swarm.cluster;
  context.spec.swarm.join_token = Secret(cluster.swarm.token());
  context.spec.swarm.managers = {"10.77.0.11:2377"};
  return context;
}

class SwarmTest : public testing::Test {
 protected:
  SwarmTest() {
    for (auto& machine : cluster.hosts) machine->docker.start_daemon("");
  }

  FakeCluster cluster;
  ClusterHost& host = *cluster.hosts[0];

  std::string run(std::size_t index, const Context& context) {
    auto end = support::run_pass(SwarmReconciler(context), *cluster.hosts[index]);
    return support::outcome_of(end);
  }
};

TEST_F(SwarmTest, OneNodeInitializesAndOthersJoin) {
  EXPECT_EQ(run(0, support::context_of(0)), "");
  EXPECT_EQ(run(1, joiner(cluster, 1)), "");
  EXPECT_EQ(run(2, joiner(cluster, 2)), "");
  EXPECT_EQ(cluster.swarm.times_created, 1);
  EXPECT_EQ(cluster.swarm.members.size(), 3U);
  EXPECT_EQ(host.files["/var/lib/skep/swarm"], cluster.swarm.cluster + "\n");
}

TEST_F(SwarmTest, ReportsIdsAsFindingsAndTokenAsSecret) {
  ASSERT_EQ(run(0, support::context_of(0)), "");
  const SwarmReconciler reconciler(support::context_of(0));
  Runner runner(reconciler);
  while (auto effect = runner.next()) runner.on_result(host.execute(*effect));
  EXPECT_EQ(runner.findings(),
            (Findings{.swarm = {.cluster_id = "swarm1", .node_id = "node-sw1"}}));
  EXPECT_EQ(runner.secrets().manager.reveal(), cluster.swarm.token());
}

TEST_F(SwarmTest, RotatesJoinTokensOncePerVersion) {
  ASSERT_EQ(run(0, support::context_of(0)), "");
  const Context before = joiner(cluster, 2);
  Context context = joiner(cluster, 0);
  context.spec.swarm.token_version = 1;
  EXPECT_EQ(run(0, context), "");
  EXPECT_EQ(run(0, joiner(cluster, 0)), "") << "an older spec changes nothing";
  EXPECT_EQ(run(0, context), "");
  EXPECT_EQ(cluster.swarm.version, 1);
  EXPECT_THAT(cluster.swarm.settings, HasSubstr("NodeCertExpiry"));
  EXPECT_THAT(run(2, before), HasSubstr("invalid join token"));
}

TEST_F(SwarmTest, ReportsANewCaOnlyOnceAllNodesHaveIt) {
  ASSERT_EQ(run(0, support::context_of(0)), "");
  ASSERT_EQ(run(1, joiner(cluster, 1)), "");
  ASSERT_EQ(run(2, joiner(cluster, 2)), "");
  Context context = joiner(cluster, 1);
  context.spec.swarm.ca_version = 1;
  const SwarmReconciler reconciler(context);
  for (const bool up : {false, true}) {
    cluster.swarm.members.at("node-sw3").up = up;
    Runner runner(reconciler);
    while (auto effect = runner.next()) runner.on_result(cluster.hosts[1]->execute(*effect));
    EXPECT_EQ(runner.failed_tolerably(), !up);
    EXPECT_EQ(runner.findings().swarm.ca_version, up ? 1U : 0U);
  }
}

TEST_F(SwarmTest, PausedManagerStillAssignsRoles) {
  ASSERT_EQ(run(0, support::context_of(0)), "");
  ASSERT_EQ(run(1, joiner(cluster, 1)), "");
  ASSERT_EQ(run(2, joiner(cluster, 2)), "");
  cluster.swarm.members.at("node-sw3").manager = false;
  const SwarmReconciler reconciler(joiner(cluster, 0));
  Runner runner(reconciler);
  while (!runner.is_changing()) {
    ASSERT_TRUE(runner.next());
    runner.on_result(host.execute(*runner.next()));
  }
  EXPECT_EQ(runner.describe(), "make 10.77.0.13 a manager of the swarm");
  EXPECT_FALSE(runner.modifies_node()) << "changing the node list does not affect this node";
}

// Docker can lose its session when its manager dies, and then cannot attach containers.
TEST_F(SwarmTest, RestartsDockerAfterLostSession) {
  ASSERT_EQ(run(0, support::context_of(0)), "");
  host.docker.lose_session();
  Context context = support::context_of(0);
  context.spec.swarm.cluster = cluster.swarm.cluster;
  const auto end = support::run_pass(SwarmReconciler(context), host);
  ASSERT_THAT(support::outcome_of(end), WaitsWith(Reason::SwarmNodeNotReady, "down"));

  const SwarmReconciler reconciler(context);
  Runner runner(reconciler, support::waited_for(std::get<Wait>(*end), Duration(60'000)));
  while (!runner.is_disruptive()) {
    ASSERT_TRUE(runner.next());
    runner.on_result(host.execute(*runner.next()));
  }
  EXPECT_EQ(std::get<ChangeUnit>(*runner.next()).verb, UnitVerb::Restart);
  host.docker.stop_daemon();
  host.docker.start_daemon("");
  EXPECT_EQ(run(0, context), "");
}

TEST_F(SwarmTest, PartitionedManagerWaitsAndIsNotDemoted) {
  ASSERT_EQ(run(0, support::context_of(0)), "");
  ASSERT_EQ(run(1, joiner(cluster, 1)), "");
  ASSERT_EQ(run(2, joiner(cluster, 2)), "");
  cluster.swarm.partitioned = {"sw1"};
  EXPECT_THAT(run(0, support::context_of(0)), WaitsWith(Reason::AwaitingSwarmLeader));
  EXPECT_EQ(run(1, joiner(cluster, 1)), "");
  EXPECT_TRUE(cluster.swarm.members.at("node-sw1").manager);
  cluster.swarm.partitioned.clear();
  EXPECT_EQ(run(0, support::context_of(0)), "");
}

/// Makes sw3 a worker in the spec.
Context with_two_managers(Context context) {
  context.spec.peers[2].swarm_manager = false;
  return context;
}

TEST_F(SwarmTest, NonManagerJoinsAsWorker) {
  ASSERT_EQ(run(0, with_two_managers(support::context_of(0))), "");
  Context third = with_two_managers(joiner(cluster, 2));
  third.spec.swarm.join_token = Secret(cluster.swarm.token(false));
  EXPECT_EQ(run(2, third), "");
  EXPECT_FALSE(cluster.swarm.members.at("node-sw3").manager);
  EXPECT_EQ(cluster.swarm.managers(), 1U);
  EXPECT_EQ(cluster.hosts[2]->files["/var/lib/skep/swarm"], cluster.swarm.cluster + "\n");
}

TEST_F(SwarmTest, RefusesToInitializeOnWorker) {
  ASSERT_EQ(run(0, with_two_managers(support::context_of(0))), "");
  Context third = with_two_managers(joiner(cluster, 2));
  third.spec.swarm.join_token = Secret(cluster.swarm.token(false));
  ASSERT_EQ(run(2, third), "");
  Context founder = support::context_of(2);
  founder.spec.swarm = {.action = protocol::SwarmAction::Init};

  EXPECT_THAT(run(2, founder), RefusesWith(Reason::SwarmConflict, "`skep down`"));
}

TEST_F(SwarmTest, WaitsForFirstManagerThatStillLooksLikeWorker) {
  Facts facts{.info = {.swarm_state = "active", .swarm_address = "10.77.0.11"}, .member_of = ""};
  facts.info.swarm_managers = {"10.77.0.11:2377"};
  const Desired desired{.address = "10.77.0.11",
                        .managers = {{"10.77.0.11", true}},
                        .swarm = {.action = protocol::SwarmAction::Init}};

  const auto decision = decide(facts, desired);

  ASSERT_TRUE(decision) << decision.error().message;
  EXPECT_TRUE(std::holds_alternative<Wait>(*decision));
}

TEST_F(SwarmTest, ManagersAssignRoles) {
  ASSERT_EQ(run(0, support::context_of(0)), "");
  ASSERT_EQ(run(2, joiner(cluster, 2)), "");
  ASSERT_TRUE(cluster.swarm.members.at("node-sw3").manager);
  EXPECT_EQ(run(0, with_two_managers(support::context_of(0))), "");
  EXPECT_FALSE(cluster.swarm.members.at("node-sw3").manager);
  EXPECT_EQ(run(2, with_two_managers(joiner(cluster, 2))), "");
  // The cluster grows. Even a manager that has lost its session promotes the worker.
  EXPECT_THAT(run(2, joiner(cluster, 2)), WaitsWith(Reason::AwaitingSwarmPromotion));
  cluster.swarm.members.at("node-sw1").session_lost = true;
  EXPECT_THAT(run(0, support::context_of(0)), WaitsWith(Reason::SwarmNodeNotReady, "down"));
  EXPECT_EQ(run(2, joiner(cluster, 2)), "");
}

TEST_F(SwarmTest, ManagerThatAwaitsDemotionStillNoticesItsLostSession) {
  ASSERT_EQ(run(0, support::context_of(0)), "");
  ASSERT_EQ(run(1, joiner(cluster, 1)), "");
  ASSERT_EQ(run(2, joiner(cluster, 2)), "");
  cluster.hosts[2]->docker.lose_session();
  EXPECT_THAT(run(2, with_two_managers(joiner(cluster, 2))),
              WaitsWith(Reason::SwarmNodeNotReady, "down"));
}

TEST_F(SwarmTest, DoesNotDemoteWhileAnotherManagerIsDown) {
  ASSERT_EQ(run(0, support::context_of(0)), "");
  ASSERT_EQ(run(1, joiner(cluster, 1)), "");
  ASSERT_EQ(run(2, joiner(cluster, 2)), "");
  Context five = with_two_managers(support::context_of(0));
  for (const char* last : {"4", "5"}) {
    const std::string name = std::string("sw") + last;
    const std::string address = std::string("10.77.0.1") + last;
    cluster.swarm.members["node-" + name] = {.name = name, .address = address, .up = false};
    five.spec.peers.push_back({.node = NodeId(name), .private_address = address});
  }
  ASSERT_EQ(cluster.swarm.managers(), 5U);
  EXPECT_EQ(run(0, five), "");
  EXPECT_TRUE(cluster.swarm.members.at("node-sw3").manager) << "two of four would be left";
  const auto comes_back = [&](const std::string& name, const std::string& address) {
    cluster.swarm.members.at("node-" + name).up = true;
    auto& back = cluster.hosts.emplace_back(std::make_unique<ClusterHost>(cluster, name, address));
    back->docker.start_daemon("");
    back->docker.swarm_state = "active";
    EXPECT_EQ(run(0, five), "");
  };
  comes_back("sw4", "10.77.0.14");
  EXPECT_TRUE(cluster.swarm.members.at("node-sw3").manager) << "a demotion could race";
  comes_back("sw5", "10.77.0.15");
  EXPECT_FALSE(cluster.swarm.members.at("node-sw3").manager);
}

TEST_F(SwarmTest, DoesNotDemoteIfManagerListedAsReadyIsUnreachable) {
  ASSERT_EQ(run(0, support::context_of(0)), "");
  ASSERT_EQ(run(1, joiner(cluster, 1)), "");
  ASSERT_EQ(run(2, joiner(cluster, 2)), "");
  cluster.hosts[1]->on = false;

  EXPECT_EQ(run(0, with_two_managers(support::context_of(0))), "");

  EXPECT_TRUE(cluster.swarm.members.at("node-sw3").manager) << "one of two would be left";
}

TEST_F(SwarmTest, DemotesManagerRemovedFromCluster) {
  ASSERT_EQ(run(0, support::context_of(0)), "");
  ASSERT_EQ(run(1, joiner(cluster, 1)), "");
  ASSERT_EQ(run(2, joiner(cluster, 2)), "");
  auto& gone = cluster.swarm.members["node-sw9"];
  gone = {.name = "sw9", .address = "10.77.0.19", .session_lost = true};
  EXPECT_EQ(run(0, support::context_of(0)), "");
  EXPECT_TRUE(gone.manager) << "it still votes";
  gone.up = false;
  EXPECT_EQ(run(0, support::context_of(0)), "");
  EXPECT_FALSE(gone.manager);
  // Raft is slow to drop it, but the demotion is not repeated.
  gone.listed = true;
  const std::uint64_t version = gone.version;
  EXPECT_EQ(run(0, support::context_of(0)), "");
  EXPECT_EQ(gone.version, version);
  auto& away = cluster.swarm.members.at("node-sw3");
  away.up = false;
  EXPECT_EQ(run(0, support::context_of(0)), "");
  EXPECT_TRUE(away.manager) << "it may come back";
  // The same happens when a cluster shrinks from five nodes and needs only three managers.
  EXPECT_EQ(run(0, with_two_managers(support::context_of(0))), "");
  EXPECT_FALSE(away.manager) << "it would come back as a worker";
}

TEST_F(SwarmTest, KeepsThirdManagerUntilItHasReplacement) {
  Context first = support::context_of(0);
  ASSERT_EQ(run(0, first), "");
  ASSERT_EQ(run(1, joiner(cluster, 1)), "");
  ASSERT_EQ(run(2, joiner(cluster, 2)), "");
  auto& third = cluster.swarm.members.at("node-sw3");
  third.up = false;
  first.spec.peers.pop_back();
  EXPECT_EQ(run(0, first), "");
  EXPECT_TRUE(third.manager);

  first.spec.peers.push_back({.node = NodeId("sw4"), .private_address = "10.77.0.14"});
  EXPECT_EQ(run(0, first), "");
  EXPECT_FALSE(third.manager);
}

TEST_F(SwarmTest, DemotesDepartedManagerBeforePromoting) {
  ASSERT_EQ(run(0, support::context_of(0)), "");
  ASSERT_EQ(run(1, joiner(cluster, 1)), "");
  ASSERT_EQ(run(2, joiner(cluster, 2)), "");
  cluster.swarm.members.at("node-sw3").manager = false;
  cluster.swarm.members["node-sw9"] = {.name = "sw9", .address = "10.77.0.19", .up = false};
  const SwarmReconciler reconciler(support::context_of(0));
  Runner runner(reconciler);
  while (auto effect = runner.next()) runner.on_result(host.execute(*effect));
  EXPECT_THAT(runner.changes(), testing::ElementsAre("demote the departed swarm manager 10.77.0.19",
                                                     "make 10.77.0.13 a manager of the swarm"));
}

TEST_F(SwarmTest, ManagerLeavesAfterDemotionAndIsThenForgotten) {
  ASSERT_EQ(run(0, support::context_of(0)), "");
  ASSERT_EQ(run(2, joiner(cluster, 2)), "");
  Context leaving = with_two_managers(joiner(cluster, 2));
  leaving.spec.down = leaving.spec.leave = true;
  EXPECT_THAT(run(2, leaving), WaitsWith(Reason::AwaitingSwarmDemotion));
  Context staying = with_two_managers(support::context_of(0));
  EXPECT_EQ(run(0, staying), "");
  EXPECT_EQ(run(2, leaving), "");

  staying.spec.peers.pop_back();
  EXPECT_EQ(run(0, staying), "");
  EXPECT_TRUE(cluster.swarm.members.contains("node-sw3")) << "this spec could be outdated";
  staying.spec.removed_peers = {leaving.spec.self()};
  EXPECT_EQ(run(0, staying), "");
  EXPECT_FALSE(cluster.swarm.members.contains("node-sw3"));
}

TEST_F(SwarmTest, RemovesDeadManagerWhoseAddressIsReused) {
  Context context = support::context_of(0);
  ASSERT_EQ(run(0, context), "");
  ASSERT_EQ(run(1, joiner(cluster, 1)), "");
  cluster.swarm.members["node-sw9"] = {.name = "sw9", .address = "10.77.0.13", .up = false};
  context.spec.removed_peers = {{.node = NodeId("sw9"), .private_address = "10.77.0.13"}};
  EXPECT_EQ(run(0, context), "");
  EXPECT_FALSE(cluster.swarm.members.contains("node-sw9"));
}

TEST_F(SwarmTest, IdentifiesLeaderByAdvertisedAddress) {
  std::vector<EffectResult> results;
  for (const Effect& probe : probes()) results.push_back(host.execute(probe));
  results[3] = HttpResult{200, R"([{"ID": "n2", "Status": {"State": "ready", "Addr": "0.0.0.0"},
                                    "ManagerStatus": {"Addr": "10.77.0.12:2377"}}])"};
  EXPECT_EQ(read(results, {}).value().others.at(0).address, "10.77.0.12");
}

TEST_F(SwarmTest, RefusesWorkerOfForeignSwarm) {
  ASSERT_EQ(run(0, support::context_of(0)), "");
  Context third = with_two_managers(joiner(cluster, 2));
  third.spec.swarm.join_token = Secret(cluster.swarm.token(false));
  ASSERT_EQ(run(2, third), "");
  third.spec.peers[0].private_address = "10.77.9.9";
  EXPECT_THAT(run(2, third), AllOf(RefusesWith(Reason::ForeignSwarm, "10.77.0.11:2377"),
                                   HasSubstr("skep ssh sw3 -- docker swarm leave --force")));
}

TEST_F(SwarmTest, WaitsForFirstManager) {
  EXPECT_THAT(run(1, support::context_of(1)), WaitsWith(Reason::AwaitingSwarmInit));
  auto context = support::context_of(1);
  context.spec.swarm.action = protocol::SwarmAction::Wait;
  EXPECT_THAT(run(1, context), WaitsWith(Reason::AwaitingSwarmInit));
}

TEST_F(SwarmTest, RefusesWrongSwarmId) {
  ASSERT_EQ(run(0, support::context_of(0)), "");
  auto context = support::context_of(0);
  context.spec.swarm.cluster = "other";
  EXPECT_THAT(run(0, context), RefusesWith(Reason::SwarmConflict, "swarm1"));
}

TEST_F(SwarmTest, RefusesWrongSwarmIdEvenWithoutLeader) {
  ASSERT_EQ(run(0, support::context_of(0)), "");
  cluster.swarm.members["gone"] = {.name = "sw2", .address = "10.77.0.12", .up = false};
  auto context = support::context_of(0);
  ASSERT_THAT(run(0, context), WaitsWith(Reason::AwaitingSwarmLeader));
  context.spec.swarm.cluster = "next";
  EXPECT_THAT(run(0, context), RefusesWith(Reason::SwarmConflict, "swarm1"));
}

TEST_F(SwarmTest, ExplainsChangedAddress) {
  ASSERT_EQ(run(0, support::context_of(0)), "");
  auto context = support::context_of(0);
  context.spec.peers[0].private_address = "10.77.0.99";
  EXPECT_THAT(run(0, context), AllOf(RefusesWith(Reason::SwarmAddressMismatch, "10.77.0.99"),
                                     HasSubstr("skep ssh sw1 -- docker swarm leave --force"),
                                     HasSubstr("skep down")));
  context.spec.swarm.cluster = "other";
  EXPECT_THAT(run(0, context), RefusesWith(Reason::SwarmConflict, "swarm1"));
}

TEST_F(SwarmTest, RefusesSwarmNotCreatedBySkep) {
  ASSERT_EQ(run(0, support::context_of(0)), "");
  host.files.clear();
  auto context = support::context_of(0);
  context.spec.swarm.action = protocol::SwarmAction::Wait;
  EXPECT_THAT(run(0, context), RefusesWith(Reason::ForeignSwarm));
}

TEST_F(SwarmTest, NeitherAdoptsNorLeavesForeignSwarm) {
  host.docker.create_foreign_swarm();
  auto context = support::context_of(0);
  EXPECT_THAT(run(0, context), RefusesWith(Reason::ForeignSwarm, "office"));
  context.spec.swarm.cluster = "ours";
  EXPECT_THAT(run(0, context), HasSubstr("skep ssh sw1 -- docker swarm leave --force"));
  context.spec.down = true;
  EXPECT_EQ(run(0, context), "");
  EXPECT_TRUE(host.docker.is_in_foreign_swarm());
}

TEST_F(SwarmTest, MemberWaitsForQuorumWithoutLeaving) {
  ASSERT_EQ(run(0, support::context_of(0)), "");
  ASSERT_EQ(run(1, joiner(cluster, 1)), "");
  ASSERT_EQ(run(2, joiner(cluster, 2)), "");
  cluster.hosts[1]->power_off();
  cluster.hosts[2]->power_off();
  EXPECT_THAT(run(0, support::context_of(0)), WaitsWith(Reason::AwaitingSwarmLeader));
  host.docker.swarm_state = "pending";
  host.docker.swarm_error = "deadline exceeded";
  EXPECT_THAT(run(0, support::context_of(0)),
              WaitsWith(Reason::AwaitingSwarmQuorum, "deadline exceeded"));
  EXPECT_EQ(cluster.swarm.members.size(), 3U);
}

TEST_F(SwarmTest, RestartsDockerAfterSwarmFailureUnlessMariaDbRuns) {
  const Context context = support::context_of(0);
  ASSERT_EQ(run(0, context), "");
  host.docker.stop_daemon();
  host.docker.start_daemon("", true);
  const auto waits = [&] {
    const SwarmReconciler reconciler(context);
    std::vector<EffectResult> results;
    for (const Effect& probe : reconciler.probes()) results.push_back(host.execute(probe));
    for (const Effect& probe : reconciler.follow_up_probes(results))
      results.push_back(host.execute(probe));
    return std::get<Wait>(*reconciler.evaluate(results).decision);
  };
  const Wait wait = waits();
  EXPECT_THAT(wait.message, HasSubstr("no space left on device"));
  EXPECT_THAT(wait.message, HasSubstr("Docker will be restarted after 30 s"));
  ASSERT_TRUE(wait.on_timeout);
  EXPECT_EQ(std::get<ChangeUnit>(wait.on_timeout->change.effect).verb, UnitVerb::Restart);

  host.docker.containers["db-sw1"].status = "running";
  EXPECT_FALSE(waits().on_timeout);
  EXPECT_THAT(waits().message, HasSubstr("Docker will retry"));
}

TEST_F(SwarmTest, CancelsARepeatedJoinThatWaitsForALeader) {
  const Context context = support::context_of(0);
  ASSERT_EQ(run(0, context), "");
  host.docker.stop_daemon();
  host.docker.start_daemon("", true);
  const std::string path = "/var/lib/docker/swarm/docker-state.json";
  const std::string joining = R"({"JoinInProgress":true,"RemoteAddr":"10.77.0.12:2377"})";
  ASSERT_TRUE(host.execute(ReplaceFile{.path = path, .text = joining}));
  const auto wait_for = [&](Duration elapsed) {
    const SwarmReconciler reconciler(context);
    WaitHistory history;
    history.reason = Reason::SwarmComponentFailed;
    history.progress = {joining};
    history.elapsed = elapsed;
    Runner runner(reconciler, history);
    while (auto effect = runner.next()) {
      if (std::holds_alternative<ChangeUnit>(*effect)) return "restart with " + host.files[path];
      runner.on_result(host.execute(*effect));
    }
    return std::string("wait");
  };
  host.docker.containers["db-sw1"].status = "running";
  EXPECT_EQ(wait_for(60s), "wait");
  EXPECT_EQ(wait_for(90s),
            R"(restart with {"JoinInProgress":false,"RemoteAddr":"10.77.0.12:2377"})");
}

// With a dead clock battery, the time is corrected only after Docker has started.
TEST(SwarmClockTest, RestartsDockerOnceClockIsCorrected) {
  Facts facts{.member_of = "swarm1"};
  facts.info.swarm_state = "error";
  facts.info.swarm_error =
      "error while loading TLS certificate in /var/lib/docker/swarm/certificates/swarm-node.crt: "
      "certificate (1 - k8rx) not valid before Mon, 02 Nov 2026 01:41:00 UTC, and it is currently "
      "Tue, 01 Sep 2026 00:00:07 UTC: x509: certificate has expired or is not yet valid";
  const auto message_at = [&](const char* time) {
    facts.info.system_time = time;
    const auto decision = *decide(facts, {});
    const auto* change = std::get_if<Change>(&decision);
    if (change != nullptr) return change->description;
    const auto& wait = std::get<Wait>(decision);
    return full_text(wait.message, wait.explanation);
  };
  EXPECT_THAT(message_at("2026-09-01T00:00:09Z"), HasSubstr("not valid yet"));
  EXPECT_THAT(message_at("2026-11-02T03:41:00+01:00"), HasSubstr("restart Docker"));
  // The node was off for longer than the certificate's 90 days, or its clock was ahead.
  facts.info.swarm_error.replace(facts.info.swarm_error.find("before"), 6, "after");
  EXPECT_THAT(message_at("2026-11-02T01:41:01Z"), HasSubstr("docker swarm leave --force"));
  EXPECT_THAT(message_at("2026-11-01T01:41:01Z"), HasSubstr("restart Docker"));
}

constexpr const char* kMarker = "/var/lib/skep/swarm.quorum-recovery";

class SwarmQuorumRecoveryTest : public SwarmTest {
 protected:
  SwarmQuorumRecoveryTest() {
    (void)run(0, support::context_of(0));
    (void)run(1, joiner(cluster, 1));
    (void)run(2, joiner(cluster, 2));
  }
  void take_down() {
    for (const std::size_t i : {0U, 1U, 2U}) {
      Context context = support::context_of(i);
      context.spec.down = true;
      ASSERT_EQ(run(i, context), "");
    }
  }
  Context recovery_context(std::size_t index, bool rejoin) {
    Context context = joiner(cluster, index);
    context.spec.swarm.quorum_recovery = {.number = 7, .rejoin = rejoin};
    return context;
  }
  /// Returns sw1's requests after sw2 has rejoined as a worker while its stale entry still votes.
  std::vector<std::string> changes_once_sw2_is_replaced() {
    cluster.swarm.members["former-node-sw2"] = {
        .name = "sw2", .address = "10.77.0.12", .up = false, .manager = true};
    cluster.swarm.members.at("node-sw2").manager = false;
    auto& changes = cluster.hosts[0]->docker.changes;
    changes.clear();
    EXPECT_EQ(run(0, support::context_of(0)), "");
    return changes;
  }
};

TEST_F(SwarmQuorumRecoveryTest, BecomesOnlyManagerAfterQuorumLoss) {
  const std::string before = cluster.swarm.cluster;
  cluster.hosts[1]->power_off();
  cluster.hosts[2]->power_off();
  EXPECT_EQ(run(0, recovery_context(0, false)), "");
  EXPECT_EQ(host.files[kMarker], "7 forced\n");
  EXPECT_EQ(cluster.swarm.managers(), 1U);
  EXPECT_EQ(cluster.swarm.cluster, before);
  EXPECT_EQ(cluster.swarm.times_created, 1);
}

TEST_F(SwarmQuorumRecoveryTest, RepeatedRecoveryStillReportsForced) {
  cluster.hosts[1]->power_off();
  cluster.hosts[2]->power_off();
  Context context = recovery_context(0, false);
  ASSERT_EQ(run(0, context), "");
  ++context.spec.swarm.quorum_recovery.number;
  EXPECT_EQ(run(0, context), "");
  EXPECT_EQ(host.files[kMarker], "8 forced\n");
}

TEST_F(SwarmQuorumRecoveryTest, ChangesNothingIfLeaderExists) {
  cluster.hosts[2]->power_off();
  EXPECT_EQ(run(0, recovery_context(0, false)), "");
  EXPECT_EQ(host.files[kMarker], "7 leader_present\n");
  EXPECT_EQ(cluster.swarm.members.size(), 3U);
}

// Quorum returns after the recovery was recorded, but before it was forced.
TEST_F(SwarmQuorumRecoveryTest, AbandonsRecoveryIfQuorumReturns) {
  host.files[kMarker] = "7 started\n";
  EXPECT_EQ(run(0, recovery_context(0, false)), "");
  EXPECT_EQ(host.files[kMarker], "7 leader_present\n");
  EXPECT_EQ(cluster.swarm.members.size(), 3U);
}

TEST_F(SwarmQuorumRecoveryTest, StopsMariaDbBeforeRejoining) {
  cluster.hosts[1]->power_off();
  cluster.hosts[2]->power_off();
  ASSERT_EQ(run(0, recovery_context(0, false)), "");
  auto& second = *cluster.hosts[1];
  second.power_on();
  second.docker.containers["db-sw2"] = {.id = "c", .status = "running"};
  second.docker.changes.clear();
  EXPECT_EQ(run(1, recovery_context(1, true)), "");
  EXPECT_EQ(second.files[kMarker], "7 rejoined\n");
  EXPECT_THAT(
      second.docker.changes,
      testing::ElementsAre(HasSubstr("/containers/db-sw2/stop"), "POST /swarm/leave?force=true",
                           "POST /swarm/join", "DELETE /nodes/former-node-sw2?force=true"));
  EXPECT_EQ(cluster.swarm.managers(), 2U);
  // A second pass does not rejoin again.
  EXPECT_EQ(run(1, recovery_context(1, true)), "");
  EXPECT_EQ(second.docker.changes.size(), 4U);
  // sw3 has not returned, so its entry stays.
  EXPECT_FALSE(cluster.swarm.members.contains("former-node-sw2"));
  EXPECT_TRUE(cluster.swarm.members.contains("former-node-sw3"));
}

// The stale entry holds the old machine's overlay addresses.
TEST_F(SwarmQuorumRecoveryTest, ReplacementRemovesItsStaleEntry) {
  auto& second = *cluster.hosts[1];
  second.docker.replace_machine();
  second.files.clear();
  second.docker.start_daemon("");
  EXPECT_EQ(run(1, joiner(cluster, 1)), "");
  EXPECT_THAT(second.docker.changes,
              testing::ElementsAre("POST /swarm/join", "POST /nodes/node-sw2/update?version=1",
                                   "DELETE /nodes/node-sw2?force=true"));
  EXPECT_EQ(cluster.swarm.members.size(), 3U);
  EXPECT_EQ(cluster.swarm.managers(), 3U);
}

// Otherwise, losing the new machine would leave two of four managers down.
TEST_F(SwarmQuorumRecoveryTest, DemotesStaleEntryBeforePromotingReplacement) {
  EXPECT_THAT(changes_once_sw2_is_replaced(),
              testing::ElementsAre("POST /nodes/former-node-sw2/update?version=1",
                                   "POST /nodes/node-sw2/update?version=1",
                                   "DELETE /nodes/former-node-sw2?force=true"));
}

TEST_F(SwarmQuorumRecoveryTest, DemotesOtherStaleEntryBeforeRemovingOwn) {
  cluster.swarm.members["former-node-sw1"] = {
      .name = "sw1", .address = "10.77.0.11", .up = false, .manager = false};
  EXPECT_THAT(changes_once_sw2_is_replaced(),
              testing::ElementsAre("POST /nodes/former-node-sw2/update?version=1",
                                   "POST /nodes/node-sw2/update?version=1",
                                   "DELETE /nodes/former-node-sw1?force=true",
                                   "DELETE /nodes/former-node-sw2?force=true"));
}

TEST_F(SwarmQuorumRecoveryTest, UnusedEntryIsRemovedOnlyIfItBlocksRotation) {
  const auto is_stale = [&](const std::string& rotating, const std::string& created) {
    std::vector<EffectResult> results;
    for (const Effect& probe : probes()) results.push_back(cluster.hosts[0]->execute(probe));
    results[2] = HttpResult{200, R"({"Spec":{},"RootRotationInProgress":)" + rotating + "}"};
    results[3] = HttpResult{200, R"([{"ID":"unused","CreatedAt":")" + created + R"("}])"};
    return read(results, {}, {}).value().stale_entry.has_value();
  };
  EXPECT_TRUE(is_stale("true", "1969-01-01T00:00:00Z"));
  EXPECT_FALSE(is_stale("false", "1969-01-01T00:00:00Z"));
  EXPECT_FALSE(is_stale("true", "2200-01-01T00:00:00Z")) << "it may still be joining";
}

// A worker cannot remove its own.
TEST_F(SwarmQuorumRecoveryTest, AnyManagerRemovesStaleEntries) {
  cluster.swarm.members["former-node-sw2"] = {
      .name = "sw2", .address = "10.77.0.12", .up = false, .manager = false};
  cluster.swarm.members["former-node-sw4"] = {
      .name = "sw4", .address = "10.77.0.14", .up = false, .manager = false};
  EXPECT_EQ(run(0, support::context_of(0)), "");
  EXPECT_FALSE(cluster.swarm.members.contains("former-node-sw2"));
  EXPECT_TRUE(cluster.swarm.members.contains("former-node-sw4")) << "it may come back";
}

// A recovery is still pending when `skep down` removes the swarm and a new one is created.
TEST_F(SwarmQuorumRecoveryTest, DoesNotRecoverSwarmAfterDown) {
  take_down();
  Context alone = recovery_context(0, false);
  alone.spec.swarm.action = protocol::SwarmAction::Join;
  alone.spec.swarm.managers.clear();
  EXPECT_THAT(run(0, alone), RefusesWith(Reason::NoSwarmToRecover));
  Context founder = support::context_of(1);
  founder.spec.swarm.action = protocol::SwarmAction::Init;
  ASSERT_EQ(run(1, founder), "");
  Context back = recovery_context(0, false);
  back.spec.swarm.action = protocol::SwarmAction::Join;
  back.spec.swarm.cluster = cluster.swarm.cluster;
  back.spec.swarm.managers = {"10.77.0.12:2377"};
  EXPECT_EQ(run(0, back), "");
  EXPECT_EQ(host.files[kMarker], "7 leader_present\n");
  EXPECT_EQ(cluster.swarm.managers(), 2U);
}

TEST_F(SwarmQuorumRecoveryTest, RecoveryNodeMayInitializeNextSwarm) {
  take_down();
  Context founder = recovery_context(0, false);
  founder.spec.swarm.action = protocol::SwarmAction::Init;
  founder.spec.swarm.managers.clear();
  EXPECT_EQ(run(0, founder), "");
  EXPECT_EQ(host.files[kMarker], "7 leader_present\n");
  EXPECT_EQ(cluster.swarm.managers(), 1U);
}

TEST_F(SwarmTest, LeavesAndRetriesAfterFailedJoin) {
  ASSERT_EQ(run(0, support::context_of(0)), "");
  auto& second = *cluster.hosts[1];
  second.files[std::string(kMemberPath)] = "\n";
  second.docker.swarm_state = "error";
  second.docker.swarm_error = "rpc error: deadline exceeded";
  EXPECT_EQ(run(1, joiner(cluster, 1)), "");
  EXPECT_EQ(second.docker.changes.at(0), "POST /swarm/leave?force=true");
  EXPECT_EQ(cluster.swarm.members.size(), 2U);
}

// Without the record, the node would take its own swarm for a foreign one if that failed to start.
TEST_F(SwarmTest, RemembersItsSwarmWhileDockerShutsDown) {
  ASSERT_EQ(run(0, support::context_of(0)), "");
  ASSERT_EQ(run(1, joiner(cluster, 1)), "");
  auto& second = *cluster.hosts[1];
  const std::string start_state = "/var/lib/docker/swarm/docker-state.json";
  ASSERT_TRUE(second.execute(ReplaceFile{.path = start_state, .text = "{}"}));
  second.docker.swarm_state = "inactive";
  EXPECT_THAT(run(1, joiner(cluster, 1)), WaitsWith(Reason::AwaitingDocker));
  EXPECT_EQ(second.files[std::string(kMemberPath)], cluster.swarm.cluster + "\n");

  ASSERT_TRUE(second.execute(RemoveFile{start_state}));  // As `docker swarm leave` does.
  run(1, joiner(cluster, 1));
  EXPECT_EQ(second.docker.swarm_state, "active");
}

TEST_F(SwarmTest, DownLeavesSwarmAndRemovesRecord) {
  ASSERT_EQ(run(0, support::context_of(0)), "");
  auto context = support::context_of(0);
  context.spec.down = true;
  EXPECT_EQ(run(0, context), "");
  EXPECT_EQ(host.docker.swarm_state, "inactive");
  EXPECT_FALSE(host.has("/var/lib/skep/swarm"));
}

struct FirstNode : support::OneHost {
  FirstNode() { host().docker.start_daemon(""); }
};

TEST(SwarmPowerCutTest, InitializesOnceDespitePowerCutAtAnyStep) {
  support::Reconcilers reconcilers;
  reconcilers.push_back(std::make_unique<SwarmReconciler>(support::context_of(0)));
  support::cut_at_every_effect<FirstNode>(
      [] { return std::make_unique<FirstNode>(); }, reconcilers,
      [](FirstNode& node) {
        return std::to_string(node.cluster.swarm.times_created) +
               node.host().files["/var/lib/skep/swarm"];
      });
}

/// A swarm of three in which sw2 and sw3 are powered off.
struct LastManager : support::OneHost {
  LastManager() {
    for (auto& machine : cluster.hosts) machine->docker.start_daemon("");
    (void)support::run_pass(SwarmReconciler(support::context_of(0)), *cluster.hosts[0]);
    for (const std::size_t i : {1U, 2U}) {
      (void)support::run_pass(SwarmReconciler(joiner(cluster, i)), *cluster.hosts[i]);
      cluster.hosts[i]->power_off();
    }
  }
};

TEST(SwarmPowerCutTest, RecoversQuorumAfterPowerCutAtAnyStep) {
  Context context = support::context_of(0);
  context.spec.swarm.quorum_recovery = {.number = 7};
  support::Reconcilers reconcilers;
  reconcilers.push_back(std::make_unique<SwarmReconciler>(context));
  support::cut_at_every_effect<LastManager>(
      [] { return std::make_unique<LastManager>(); }, reconcilers,
      [](LastManager& node) {
        return node.host().files[kMarker] + std::to_string(node.cluster.swarm.managers());
      });
}

/// sw2 returns after sw1 has recovered quorum without it.
struct RemovedNode : support::OneHost {
  RemovedNode() : OneHost(1) {
    for (auto& machine : cluster.hosts) machine->docker.start_daemon("");
    (void)support::run_pass(SwarmReconciler(support::context_of(0)), *cluster.hosts[0]);
    (void)support::run_pass(SwarmReconciler(joiner(cluster, 1)), *cluster.hosts[1]);
    host().docker.containers["db-sw2"] = {.id = "c", .status = "running"};
    cluster.swarm.members.erase("node-sw2");
  }
};

TEST(SwarmPowerCutTest, RejoinsAfterPowerCutAtAnyStep) {
  FakeCluster names;
  names.swarm.cluster = "swarm1";
  Context context = joiner(names, 1);
  context.spec.swarm.quorum_recovery = {.number = 7, .rejoin = true};
  support::Reconcilers reconcilers;
  reconcilers.push_back(std::make_unique<SwarmReconciler>(context));
  support::cut_at_every_effect<RemovedNode>(
      [] { return std::make_unique<RemovedNode>(); }, reconcilers,
      [](RemovedNode& node) {
        return node.host().files[kMarker] + std::to_string(node.cluster.swarm.managers()) +
               node.host().docker.swarm_state;
      });
}

}  // namespace swarm_test
}  // namespace skep::agent::swarm
