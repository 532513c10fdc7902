#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/reconcilers/docker/network/decide.h"
#include "agent/reconcilers/docker/network/reconciler.h"
#include "common/reasons/agent.h"
#include "common/reasons/docker.h"
#include "tests/fakes/cluster_host.h"
#include "tests/support/pass_outcome.h"
#include "tests/support/power_cuts.h"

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

/// Three nodes in one swarm.
struct Swarmed : support::OneHost {
  Swarmed() {
    cluster.swarm.cluster = "swarm1";
    for (auto& machine : cluster.hosts) {
      machine->docker.start_daemon("");
      machine->docker.swarm_state = "active";
      machine->docker.swarm_cluster = "swarm1";
      machine->docker.node_id = "node-" + machine->node;
      cluster.swarm.members["node-" + machine->node] = {.name = machine->node,
                                                        .address = machine->address};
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

TEST_F(NetworkTest, SingleNodeClusterDoesNotWaitForJoiningMachines) {
  Context context = support::context_of(0);
  context.spec.galera.state_uuid = "6f1d2c3a-7b1e-11f0-9d55-02420a4e000b";
  EXPECT_THAT(run(0, context), WaitsWith(Reason::OverlayPeersUnreachable));
  context.spec.peers[1].swarm_manager = context.spec.peers[2].swarm_manager = false;
  EXPECT_EQ(run(0, context), "");
}

TEST_F(NetworkTest, CreatesNetworkOnceAndWaitsForPeer) {
  EXPECT_THAT(run(1), WaitsWith(Reason::AwaitingOverlayNetwork));
  EXPECT_THAT(run(0),
              AllOf(WaitsWith(Reason::OverlayPeersUnreachable, "sw2 10.78.0.112, sw3 10.78.0.113"),
                    HasSubstr("UDP 4789 and 7946")));
  EXPECT_EQ(run(1), "");
  EXPECT_EQ(run(0), "");
  EXPECT_EQ(cluster.swarm.networks_created, 1);
  EXPECT_EQ(cluster.swarm.networks.at("mariadb").addresses.at("10.78.0.111"), "sw1/skep-probe-sw1");
}

TEST_F(NetworkTest, WorkerAttachesToUnlistedNetwork) {
  cluster.swarm.members.at("node-sw3").manager = false;
  run(0);
  EXPECT_EQ(run(2), "");
  EXPECT_EQ(cluster.swarm.networks.at("mariadb").addresses.at("10.78.0.113"), "sw3/skep-probe-sw3");
}

TEST_F(NetworkTest, IsNotReadyWithoutReachablePeer) {
  cluster.swarm.overlay_unreachable = {"sw1"};
  run(0);
  run(1);
  EXPECT_THAT(run(0), WaitsWith(Reason::OverlayPeersUnreachable));
}

class UnreachableOverlayTest : public NetworkTest {
 protected:
  UnreachableOverlayTest() {
    cluster.swarm.overlay_unreachable = {"sw1"};
    run(0);
    run(1);
  }

  /// Returns whether a pass succeeds after peers have been unreachable for `elapsed`.
  bool is_ready_after(Duration elapsed, std::uint32_t timeouts = 0) {
    const NetworkReconciler reconciler(support::context_of(0));
    WaitHistory waited =
        support::waited_for(std::get<Wait>(support::run_pass(reconciler, host).value()), elapsed);
    waited.timeouts = timeouts;
    const auto end = support::run_pass(reconciler, host, waited);
    return end && !std::holds_alternative<Wait>(*end);
  }
};

TEST_F(UnreachableOverlayTest, RestartsDockerAfterTimeout) {
  cluster.swarm.networks.at("mariadb").addresses["10.78.0.193"] = "sw1/mariadb-endpoint";
  EXPECT_FALSE(is_ready_after(kOverlayTimeout - Duration(1)));
  EXPECT_TRUE(is_ready_after(kOverlayTimeout));
  EXPECT_EQ(host.service.invocation, "1");
}

TEST_F(UnreachableOverlayTest, TimeoutDoublesUpToLimit) {
  EXPECT_FALSE(is_ready_after(4 * kOverlayTimeout - Duration(1), 2));
  EXPECT_FALSE(is_ready_after(32 * kOverlayTimeout - Duration(1), 100));
  EXPECT_TRUE(is_ready_after(32 * kOverlayTimeout, 100));
}

TEST_F(UnreachableOverlayTest, DoesNotRestartDockerWhileOverlayIsInUse) {
  cluster.swarm.networks.at("mariadb").addresses["10.78.0.11"] = "sw1/db-sw1";
  EXPECT_FALSE(is_ready_after(100 * kOverlayTimeout));
  EXPECT_EQ(host.service.invocation, "");
}

TEST_F(NetworkTest, IgnoresExcludedPeers) {
  auto context = support::context_of(0);
  context.spec.peers[1].excluded = context.spec.peers[2].excluded = true;
  EXPECT_EQ(run(0, context), "");
}

TEST_F(NetworkTest, RefusesOverlappingSubnet) {
  host.docker.bridges["old"] = "10.78.0.128/25";
  EXPECT_THAT(run(0), AllOf(RefusesWith(Reason::SubnetOverlap, "10.78.0.128/25"),
                            HasSubstr("docker network rm old")));
  host.docker.bridges = {{"bridge", "10.78.0.0/16"}};
  EXPECT_THAT(run(0), AllOf(RefusesWith(Reason::SubnetOverlap, "network.subnet"),
                            testing::Not(HasSubstr("network rm"))));
  EXPECT_TRUE(cluster.swarm.networks.empty());
}

TEST_F(NetworkTest, RefusesSameNameWithDifferentSubnet) {
  cluster.swarm.networks["mariadb"] = {.id = "x", .subnet = "10.99.0.0/24", .addresses = {}};
  EXPECT_THAT(run(0), RefusesWith(Reason::NetworkNameConflict));
}

TEST_F(NetworkTest, RetriesFailedAttachment) {
  host.docker.fail_start("skep-probe-sw1",
                         "attaching to network failed, make sure your network options are correct",
                         1);
  EXPECT_THAT(run(0), FailsWith(Reason::ChangeFailed, "start the probe container: status 500"));
  EXPECT_THAT(run(0), WaitsWith(Reason::OverlayPeersUnreachable));
}

TEST_F(NetworkTest, RestartsDockerOnceAfterRepeatedAttachFailures) {
  host.docker.fail_start("skep-probe-sw1", "attaching to network failed, make sure", 4);
  for (int pass = 0; pass < 4; ++pass) {
    EXPECT_THAT(run(0), FailsWith(Reason::ChangeFailed, "start the probe")) << pass;
  }
  EXPECT_EQ(host.service.invocation, "1");  // The test's own start is not counted.
  EXPECT_THAT(run(0), WaitsWith(Reason::OverlayPeersUnreachable));
  EXPECT_EQ(host.service.invocation, "1");
}

// Attaching also fails while the swarm has no leader, which a worker cannot check.
TEST_F(NetworkTest, AllowsWorkerMoreAttachFailures) {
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

TEST_F(NetworkTest, RecreatesProbeWithWrongAddress) {
  host.docker.assign_wrong_address("skep-probe-sw1");
  EXPECT_THAT(run(0), WaitsWith(Reason::OverlayPeersUnreachable));
  EXPECT_EQ(host.docker.containers.at("skep-probe-sw1").address, "10.78.0.111");
}

// After `docker pause $(docker ps -q)`, the peers would otherwise appear unreachable forever.
TEST_F(NetworkTest, RecreatesPausedProbe) {
  run(0);
  run(1);
  ASSERT_EQ(run(0), "");
  host.docker.containers.at("skep-probe-sw1").status = "paused";
  EXPECT_EQ(run(0), "");
  EXPECT_EQ(host.docker.containers.at("skep-probe-sw1").status, "running");
}

TEST_F(NetworkTest, ReportsLocalNetworkWithDuplicateName) {
  run(0);
  host.docker.bridges["mariadb"] = "172.30.0.0/16";
  EXPECT_THAT(run(0), HasSubstr("docker network rm bridge-mariadb"));
}

TEST_F(NetworkTest, RemovesStaleEndpoint) {
  host.docker.fail_start("skep-probe-sw1", "network mariadb not found", 1, /*leave_endpoint=*/true);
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

TEST_F(NetworkTest, SingleNodeNeedsNoPeer) {
  auto context = support::context_of(0);
  context.spec.peers.resize(1);
  EXPECT_EQ(run(0, context), "");
}

TEST(NetworkPowerCutTest, ConvergesAfterPowerCutAtAnyStep) {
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
        return swarmed.host().docker.containers.at("skep-probe-sw1").body +
               swarmed.host().docker.containers.at("skep-probe-sw1").status;
      });
  EXPECT_GT(effects, 12);
}

TEST(NetworkAddressTest, ComputesProbeAddressesAndOverlaps) {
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
