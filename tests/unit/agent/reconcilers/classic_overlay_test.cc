#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/reconcile/swarm_backend.h"
#include "agent/reconcilers/classic/endpoints/allocations.h"
#include "agent/reconcilers/classic/endpoints/reconciler.h"
#include "agent/reconcilers/docker/network/reconciler.h"
#include "common/reasons/docker.h"
#include "tests/fakes/cluster_host.h"
#include "tests/support/pass_outcome.h"
#include "tests/support/power_cuts.h"

namespace skep::agent {
namespace classic_overlay_test {

using support::WaitsWith;
using testing::Contains;
using testing::Not;

class ClassicOverlayTest : public testing::Test {
 protected:
  ClassicOverlayTest() {
    cluster.quorum.polls_until_leader = 0;
    for (const auto& host : cluster.hosts) {
      contexts.push_back(support::context_of(contexts.size()));
      contexts.back().spec.swarm.kind = protocol::SwarmKind::Classic;
      host->files["/etc/docker/daemon.json"] = R"({"cluster-store":"consul://127.0.0.1:8500"})";
      host->power_on();
      host->consul.start("consul", {});
    }
  }
  void SetUp() override { ASSERT_EQ(converge(), ""); }

  std::string run(const Reconciler& reconciler, std::size_t index = 0) {
    return support::outcome_of(support::run_pass(reconciler, *cluster.hosts[index]));
  }
  /// Runs all nodes three times, and returns the outcomes of the last round.
  std::string converge() {
    std::string outcomes;
    for (int round = 0; round < 3; ++round) {
      outcomes.clear();
      for (std::size_t i = 0; i < contexts.size(); ++i) {
        for (const auto& reconciler : swarm_backend(contexts[i].spec).networking(contexts[i]))
          outcomes += run(*reconciler, i);
      }
    }
    return outcomes;
  }
  fakes::FakeDocker& engine(std::size_t index) { return cluster.hosts[index]->docker; }
  bool start_application(std::size_t index) {
    const docker::ContainerSpec spec{
        .image = "skep/probe:1", .network = "mariadb", .address = "10.78.0.193"};
    (void)engine(index).handle(docker::create_container("app", spec));
    (void)engine(index).handle(docker::start_container("app"));
    return engine(index).containers.at("app").is_running();
  }
  void tear_down() {
    for (Context& context : contexts) context.spec.down = true;
    cluster.quorum.polls_until_leader = 1;
    EXPECT_EQ(converge(), "");
    cluster.quorum.polls_until_leader = 0;
    for (Context& context : contexts) context.spec.down = false;
  }

  support::FakeCluster cluster;
  fakes::FakeClusterStore& store = cluster.quorum.store;
  std::vector<Context> contexts;
};

TEST_F(ClassicOverlayTest, ConnectsApplicationsWithoutGossip) {
  ASSERT_TRUE(start_application(1));
  EXPECT_EQ(engine(0).overlay.reach("skep-probe-sw1", "10.78.0.193"), "");
  EXPECT_EQ(converge(), "");
  EXPECT_EQ(engine(0).overlay.reach("skep-probe-sw1", "10.78.0.193"), "sw2");
}

TEST_F(ClassicOverlayTest, DoesNotMistakeLeaderlessStoreForMissingNetwork) {
  cluster.quorum.polls_until_leader = 1;
  engine(0).changes.clear();
  EXPECT_THAT(run(network::NetworkReconciler(contexts[0])),
              WaitsWith(Reason::AwaitingConsulLeader));
  EXPECT_TRUE(engine(0).changes.empty());
}

TEST_F(ClassicOverlayTest, WaitsIfNetworkAppearsBetweenTwoRequests) {
  const network::NetworkReconciler reconciler(contexts[0]);
  std::vector<EffectResult> results;
  for (const Effect& probe : reconciler.probes())
    results.push_back(cluster.hosts[0]->execute(probe));
  results[1] = HttpResult{404, "network mariadb not found"};
  for (const Effect& probe : reconciler.follow_up_probes(results))
    results.push_back(cluster.hosts[0]->execute(probe));
  const auto decision = reconciler.decide(results);
  ASSERT_TRUE(decision);
  EXPECT_TRUE(std::holds_alternative<Wait>(*decision));
}

TEST_F(ClassicOverlayTest, ClearsEndpointsAfterPowerCutOfAll) {
  ASSERT_TRUE(start_application(1));
  for (const auto& host : cluster.hosts) host->power_cut();
  EXPECT_FALSE(start_application(1));
  EXPECT_EQ(converge(), "");
  EXPECT_TRUE(start_application(1));
}

TEST_F(ClassicOverlayTest, KeepsEndpointsIfDockerDoesNotAnswer) {
  engine(0).hangs = true;
  EXPECT_EQ(run(endpoints::EndpointsReconciler(contexts[0])), "");
  EXPECT_EQ(store.network->endpoints.at("1").name, "skep-probe-sw1");
}

TEST_F(ClassicOverlayTest, FinishesInterruptedRemoval) {
  store.network->endpoints["9"] = {"skep-stale-9", "10.78.0.200", "10.77.0.99"};
  EXPECT_EQ(converge(), "");
  EXPECT_FALSE(store.network->endpoints.contains("9"));
}

TEST_F(ClassicOverlayTest, ReleasesOnlyItsOwnLeakedAddress) {
  engine(0).overlay.leak("10.78.0.11");
  engine(1).overlay.leak("10.78.0.12");
  EXPECT_EQ(run(endpoints::EndpointsReconciler(contexts[0])), "");
  EXPECT_THAT(store.network->allocated,
              testing::ElementsAre("10.78.0.111", "10.78.0.112", "10.78.0.113", "10.78.0.12"));
}

TEST_F(ClassicOverlayTest, ClearsAnotherMachineOnlyOnceItIsRemovedAndSilent) {
  protocol::NodeSpec& spec = contexts[0].spec;
  const protocol::Peer third = spec.peers.back();
  const auto allocated = [&] {
    EXPECT_EQ(run(endpoints::EndpointsReconciler(contexts[0])), "");
    return store.network->allocated;
  };
  spec.peers.pop_back();
  spec.removed_peers = {third};
  EXPECT_THAT(allocated(), Contains("10.78.0.113"));
  spec.removed_peers.clear();
  cluster.hosts[2]->power_off();
  EXPECT_THAT(allocated(), Contains("10.78.0.113"));
  spec.removed_peers = {third};
  EXPECT_THAT(allocated(), Not(Contains("10.78.0.113")));
}

TEST_F(ClassicOverlayTest, ReplacementRunsBesideLiveMachineOfSameName) {
  (void)engine(2).handle(docker::remove_container("skep-probe-sw3"));
  contexts[2].spec.node = NodeId("sw2-gen2");
  for (Context& context : contexts) context.spec.peers[2].node = contexts[2].spec.node;
  engine(1).changes.clear();
  EXPECT_THAT(run(network::NetworkReconciler(contexts[2]), 2),
              testing::HasSubstr("already exists"));
  EXPECT_EQ(converge(), "");
  EXPECT_EQ(store.network->endpoints.size(), 3U);
  EXPECT_TRUE(engine(1).changes.empty());
  cluster.hosts[1]->power_cut();
  EXPECT_EQ(converge(), "");
  EXPECT_EQ(store.network->endpoints.size(), 3U);
}

TEST_F(ClassicOverlayTest, FollowsNodeToNewPrivateAddress) {
  cluster.hosts[1]->power_off();
  engine(1).set_address("10.77.0.22");
  cluster.hosts[1]->power_on();
  for (Context& context : contexts) context.spec.peers[1].private_address = "10.77.0.22";
  EXPECT_EQ(converge(), "");
  EXPECT_EQ(store.tunnels.at("10.77.0.11").host_of("10.78.0.12"), "10.77.0.22");
}

TEST_F(ClassicOverlayTest, RecreatesNetworkOnlyAfterDownAndWithNewSettings) {
  tear_down();
  EXPECT_EQ(converge(), "");
  contexts[0].spec.network.mtu = 1400;
  EXPECT_EQ(converge(), "");
  EXPECT_EQ(store.networks_created, 1);
  tear_down();
  EXPECT_THAT(run(network::NetworkReconciler(contexts[0])),
              WaitsWith(Reason::AwaitingOverlayNetwork, "skep-probe-sw2"));
  for (std::size_t i = 0; i < 3; ++i) run(endpoints::EndpointsReconciler(contexts[i]), i);
  EXPECT_EQ(converge(), "");
  EXPECT_EQ(store.networks_created, 2);
}

// Docker 20.10.5 wrote these records before and after it released 10.78.0.12.
TEST(AllocationsTest, ReleasesAddressAsDockerDoes) {
  const auto record = [](const std::string& start) {
    return R"({"id":"GlobalDefault/10.78.0.0/24","sequence":")" + start +
           "AAAAAAAAAAAAAQAAAAAAAAAAAAAAAgABgAAAAAAAAAAAAQAAAAAAAAAAAAAAAsAAAAAAAAAAAAAAAQAAAAEA"
           "AAAAAAAAAQ==\"}";
  };
  const std::string after = record("AAAAAAAAAQAAAAAAAAAA+oAA");
  EXPECT_EQ(endpoints::release_address(record("AAAAAAAAAQAAAAAAAAAA+YAI"), 12), after);
  EXPECT_EQ(endpoints::release_address(after, 12), std::nullopt);
  EXPECT_EQ(endpoints::release_address("{}", 12), std::nullopt);
}

}  // namespace classic_overlay_test
}  // namespace skep::agent
