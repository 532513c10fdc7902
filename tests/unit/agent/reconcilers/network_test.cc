#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/reconcilers/docker/network/decide.h"
#include "agent/reconcilers/docker/network/reconciler.h"
#include "tests/fakes/cluster_host.h"
#include "tests/support/power_cuts.h"
#include "tests/support/pass_outcome.h"

namespace skep::agent::network {
namespace network_test {

using support::ClusterHost;
using support::FailsWith;
using support::FakeCluster;
using support::RefusesWith;
using support::WaitsWith;
using testing::AllOf;
using testing::Contains;
using testing::HasSubstr;

/// All three in one swarm.
struct Swarmed : support::OneHost {
  Swarmed() {
    cluster.swarm.cluster = "swarm1";
    for (auto& machine : cluster.hosts) {
      machine->docker.start_daemon("");
      machine->docker.swarm_state = "active";
      machine->docker.swarm_cluster = "swarm1";
      machine->docker.node_id = "node-" + machine->node;
      cluster.swarm.members["node-" + machine->node] = {.name = machine->node, .address = machine->address};
    }
  }
};

class NetworkTest : public testing::Test {
 protected:
  Swarmed swarmed;
  FakeCluster& cluster = swarmed.cluster;
  ClusterHost& host = swarmed.host();

  std::string run(std::size_t index, const Context& context) {
    auto end = support::run_pass(NetworkReconciler(context), *cluster.hosts[index]);
    return support::outcome_of(end);
  }
  std::string run(std::size_t index) { return run(index, support::context_of(index)); }
};

TEST_F(NetworkTest, IsCreatedOnceAndProvedByAPeersAnswer) {
  EXPECT_THAT(run(1), WaitsWith(Reason::AwaitingOverlayNetwork));
  EXPECT_THAT(run(0),
              AllOf(WaitsWith(Reason::OverlayPeersUnreachable, "sw2 10.78.0.112, sw3 10.78.0.113"),
                    HasSubstr("UDP 4789 and 7946")));
  EXPECT_EQ(run(1), "");
  EXPECT_EQ(run(0), "");
  EXPECT_EQ(cluster.swarm.networks_created, 1);
  EXPECT_EQ(cluster.swarm.networks.at("mariadb").addresses.at("10.78.0.111"), "sw1/skep-probe");
}

TEST_F(NetworkTest, AWorkerAttachesToWhatItsEngineDoesNotListYet) {
  cluster.swarm.members.at("node-sw3").manager = false;
  run(0);
  EXPECT_EQ(run(2), "");
  EXPECT_EQ(cluster.swarm.networks.at("mariadb").addresses.at("10.78.0.113"), "sw3/skep-probe");
}

TEST_F(NetworkTest, APeerThatIsSilentOnTheOverlayIsNoProof) {
  cluster.swarm.overlay_unreachable = {"sw1"};
  run(0);
  run(1);
  EXPECT_THAT(run(0), WaitsWith(Reason::OverlayPeersUnreachable));
}

class DeafNetworkTest : public NetworkTest {
 protected:
  DeafNetworkTest() {
    cluster.swarm.overlay_unreachable = {"sw1"};
    run(0);
    run(1);
  }

  /// How a pass ends once the silence has lasted so long.
  bool is_ready_after(Duration elapsed, std::uint32_t timeouts = 0) {
    const NetworkReconciler reconciler(support::context_of(0));
    WaitHistory waited = support::waited_for(std::get<Wait>(support::run_pass(reconciler, host).value()), elapsed);
    waited.timeouts = timeouts;
    const auto end = support::run_pass(reconciler, host, waited);
    return end && !std::holds_alternative<Wait>(*end);
  }
};

TEST_F(DeafNetworkTest, AnEngineThatHearsNobodyForLongIsRestarted) {
  cluster.swarm.networks.at("mariadb").addresses["10.78.0.193"] = "sw1/mariadb-endpoint";
  EXPECT_FALSE(is_ready_after(kOverlayTimeout - Duration(1)));
  EXPECT_TRUE(is_ready_after(kOverlayTimeout));
  EXPECT_EQ(host.service.invocation, "1");
}

TEST_F(DeafNetworkTest, WhereThatDidNotHelpItIsGivenTwiceAsLongUpToALimit) {
  EXPECT_FALSE(is_ready_after(4 * kOverlayTimeout - Duration(1), 2));
  EXPECT_FALSE(is_ready_after(32 * kOverlayTimeout - Duration(1), 100));
  EXPECT_TRUE(is_ready_after(32 * kOverlayTimeout, 100));
}

TEST_F(DeafNetworkTest, NoRestartEndsWhatElseIsOnTheOverlay) {
  cluster.swarm.networks.at("mariadb").addresses["10.78.0.11"] = "sw1/db-sw1";
  EXPECT_FALSE(is_ready_after(100 * kOverlayTimeout));
  EXPECT_EQ(host.service.invocation, "");
}

TEST_F(NetworkTest, WhoWasLeftOutIsWaitedForByNobody) {
  auto context = support::context_of(0);
  context.spec.peers[1].excluded = context.spec.peers[2].excluded = true;
  EXPECT_EQ(run(0, context), "");
}

TEST_F(NetworkTest, RefusesASubnetThatAnotherNetworkHolds) {
  host.docker.bridges["old"] = "10.78.0.128/25";
  EXPECT_THAT(run(0), AllOf(RefusesWith(Reason::SubnetOverlap, "10.78.0.128/25"),
                            HasSubstr("docker network rm old")));
  host.docker.bridges = {{"bridge", "10.78.0.0/16"}};
  EXPECT_THAT(run(0), AllOf(RefusesWith(Reason::SubnetOverlap, "network.subnet"),
                            testing::Not(HasSubstr("network rm"))));
  EXPECT_TRUE(cluster.swarm.networks.empty());
}

TEST_F(NetworkTest, RefusesANetworkOfOurNameWithAnotherSubnet) {
  cluster.swarm.networks["mariadb"] = {.id = "x", .subnet = "10.99.0.0/24", .addresses = {}};
  EXPECT_THAT(run(0), RefusesWith(Reason::NetworkNameConflict));
}

TEST_F(NetworkTest, AFailedAttachmentIsTriedAgain) {
  host.docker.fail_start(
      "skep-probe", "attaching to network failed, make sure your network options are correct", 1);
  EXPECT_THAT(run(0), FailsWith(Reason::ChangeFailed, "start the probe: status 500"));
  EXPECT_THAT(run(0), WaitsWith(Reason::OverlayPeersUnreachable));
}

TEST_F(NetworkTest, AnEngineThatAttachesNothingIsRestartedOnce) {
  host.docker.fail_start("skep-probe", "attaching to network failed, make sure", 4);
  for (int pass = 0; pass < 4; ++pass) {
    EXPECT_THAT(run(0), FailsWith(Reason::ChangeFailed, "start the probe")) << pass;
  }
  EXPECT_EQ(host.service.invocation, "1");  // the first is the test's own
  EXPECT_THAT(run(0), WaitsWith(Reason::OverlayPeersUnreachable));
  EXPECT_EQ(host.service.invocation, "1");
}

// It does not know whether the swarm has a leader, without which nothing is attached either.
TEST_F(NetworkTest, AWorkersEngineIsGivenLongerBeforeItIsRestarted) {
  run(0);
  cluster.swarm.members.at("node-sw3").manager = false;
  ClusterHost& worker = *cluster.hosts[2];
  worker.docker.lose_session();
  for (int pass = 0; pass < 10; ++pass) {
    EXPECT_THAT(run(2), HasSubstr("Could not attach to network")) << pass;
    EXPECT_EQ(worker.service.invocation, "") << pass;
  }
  EXPECT_EQ(run(2), "");
  EXPECT_EQ(worker.service.invocation, "1");
}

TEST_F(NetworkTest, AProbeAtAnotherAddressIsMadeAnew) {
  host.docker.assign_wrong_address("skep-probe");
  EXPECT_THAT(run(0), WaitsWith(Reason::OverlayPeersUnreachable));
  EXPECT_EQ(host.docker.containers.at("skep-probe").address, "10.78.0.111");
}

// `docker pause $(docker ps -q)`: its peers would be called silent for ever.
TEST_F(NetworkTest, AProbeThatSomebodyFrozeIsMadeAnew) {
  run(0);
  run(1);
  ASSERT_EQ(run(0), "");
  host.docker.containers.at("skep-probe").status = "paused";
  EXPECT_EQ(run(0), "");
  EXPECT_EQ(host.docker.containers.at("skep-probe").status, "running");
}

TEST_F(NetworkTest, OfTwoNetworksOfItsNameTheHostsOwnIsNamed) {
  run(0);
  host.docker.bridges["mariadb"] = "172.30.0.0/16";
  EXPECT_THAT(run(0), HasSubstr("docker network rm bridge-mariadb"));
}

TEST_F(NetworkTest, AnEndpointLeftBehindIsTakenOff) {
  host.docker.fail_start("skep-probe", "network mariadb not found", 1, /*leave_endpoint=*/true);
  EXPECT_THAT(run(0), FailsWith(Reason::ChangeFailed));
  EXPECT_THAT(run(0), WaitsWith(Reason::OverlayPeersUnreachable));
  EXPECT_THAT(host.docker.changes, Contains("POST /networks/mariadb/disconnect"));
}

TEST_F(NetworkTest, DownRemovesTheProbe) {
  run(0);
  auto context = support::context_of(0);
  context.spec.down = true;
  EXPECT_EQ(run(0, context), "");
  EXPECT_TRUE(host.docker.containers.empty());
}

TEST_F(NetworkTest, AClusterOfOneAsksNobody) {
  auto context = support::context_of(0);
  context.spec.peers.resize(1);
  EXPECT_EQ(run(0, context), "");
}

TEST(NetworkCutTest, EndsTheSameWhereverThePowerFails) {
  support::Reconcilers reconcilers;
  reconcilers.push_back(std::make_unique<NetworkReconciler>(support::context_of(0)));
  const int effects = support::cut_at_every_effect<Swarmed>(
      [] {
        auto swarmed = std::make_unique<Swarmed>();
        auto context = support::context_of(1);
        swarmed->cluster.swarm.networks["mariadb"] = {
            .id = "net1", .subnet = "10.78.0.0/24", .addresses = {}};
        (void)support::run_pass(NetworkReconciler(context), *swarmed->cluster.hosts[1]);
        return swarmed;
      },
      reconcilers,
      [](Swarmed& swarmed) {
        return swarmed.host().docker.containers.at("skep-probe").body +
               swarmed.host().docker.containers.at("skep-probe").status;
      });
  EXPECT_GT(effects, 12);
}

TEST(NetworkAddressTest, CountsAddressesAndSubnets) {
  EXPECT_EQ(probe_address("10.78.0.11"), "10.78.0.111");
  EXPECT_EQ(probe_address("10.78.0.200"), "10.78.1.44");
  EXPECT_EQ(probe_address("here"), "");
  EXPECT_TRUE(overlap("10.78.0.0/16", "10.78.3.0/24"));
  EXPECT_FALSE(overlap("10.78.0.0/24", "10.78.1.0/24"));
  EXPECT_FALSE(overlap("", "10.78.1.0/24"));
  EXPECT_TRUE(overlap("0.0.0.0/0", "10.78.1.0/24"));
}

}  // namespace network_test
}  // namespace skep::agent::network
