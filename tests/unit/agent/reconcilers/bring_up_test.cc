// Runs the reconcilers together on three fake hosts, from mounted disks to a serving cluster.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/reconcilers/consul/reconciler.h"
#include "agent/reconcilers/docker/engine/reconciler.h"
#include "agent/reconcilers/docker/images/reconciler.h"
#include "agent/reconcilers/docker/network/reconciler.h"
#include "agent/reconcilers/docker/swarm/reconciler.h"
#include "agent/reconcilers/galera/member/reconciler.h"
#include "agent/reconcilers/galera/position/reconciler.h"
#include "agent/reconcilers/host/connectivity/reconciler.h"
#include "tests/fakes/cluster_host.h"
#include "tests/support/power_cuts.h"

namespace skep::agent {
namespace bring_up_test {

using support::FakeCluster;

support::Reconcilers make_reconcilers(const Context& context) {
  support::Reconcilers reconcilers;
  reconcilers.push_back(std::make_unique<engine::EngineReconciler>(context));
  reconcilers.push_back(std::make_unique<images::ImagesReconciler>(context));
  reconcilers.push_back(std::make_unique<position::PositionReconciler>(context));
  reconcilers.push_back(std::make_unique<connectivity::ConnectivityReconciler>(context));
  reconcilers.push_back(std::make_unique<consul::ConsulReconciler>(context));
  reconcilers.push_back(std::make_unique<swarm::SwarmReconciler>(context));
  reconcilers.push_back(std::make_unique<network::NetworkReconciler>(context));
  reconcilers.push_back(std::make_unique<galera::GaleraReconciler>(context));
  return reconcilers;
}

/// A minimal coordinator: derives a node's spec from the state of the fake cluster.
Context node_context(const FakeCluster& cluster, std::size_t index) {
  Context context = support::context_of(index);
  auto& spec = context.spec;
  spec.swarm.cluster = cluster.swarm.cluster;
  if (index > 0 && !cluster.swarm.cluster.empty()) {
    spec.swarm.join_token = Secret(cluster.swarm.token());
    spec.swarm.managers = {"10.77.0.11:2377"};
  }
  auto& galera = spec.galera;
  galera.epoch = 1;
  context.persistent_state.epoch = 1;
  galera.bootstrap_node = NodeId("sw1");
  galera.bootstrap_mode =
      index == 0 ? protocol::BootstrapMode::Empty : protocol::BootstrapMode::None;
  galera.fresh = true;
  // After the bootstrap, the UUID stays pinned even if no member is running.
  galera.run = index == 0 || cluster.galera.bootstraps > 0;
  if (cluster.galera.bootstraps > 0) galera.state_uuid = cluster.galera.members.at("sw1").uuid;
  return context;
}

/// Runs each node's reconcilers up to the first that is not ready. Returns whether all are ready.
bool reconcile_all(FakeCluster& cluster, std::string& message) {
  bool all = true;
  for (std::size_t i = 0; i < 3; ++i) {
    for (const auto& reconciler : make_reconcilers(node_context(cluster, i))) {
      const auto end = support::run_pass(*reconciler, *cluster.hosts[i]);
      const bool ready = end && std::holds_alternative<Runner::Ready>(*end);
      if (ready) continue;
      message = end ? std::get<Wait>(*end).message : end.error().message;
      all = false;
      break;
    }
    cluster.hosts[i]->wait(Duration(1'000));
  }
  return all;
}

testing::AssertionResult converges(FakeCluster& cluster) {
  std::string message;
  for (int round = 0; round < 100; ++round) {
    if (reconcile_all(cluster, message)) return testing::AssertionSuccess();
  }
  return testing::AssertionFailure() << message;
}

TEST(BringUpTest, ThreeNodesServe) {
  FakeCluster cluster;
  ASSERT_TRUE(converges(cluster));
  EXPECT_EQ(cluster.galera.primary().size(), 3U);
  EXPECT_EQ(cluster.galera.bootstraps, 1);
  EXPECT_EQ(cluster.swarm.times_created, 1);
  EXPECT_EQ(cluster.swarm.networks_created, 1);
}

TEST(BringUpTest, NodeRecoversFromPowerCut) {
  for (std::size_t cut = 0; cut < 3; ++cut) {
    FakeCluster cluster;
    ASSERT_TRUE(converges(cluster));
    cluster.hosts[cut]->power_off();
    cluster.galera.commit();
    cluster.hosts[cut]->on = true;  // Booted, but the agent has yet to start Docker.
    ASSERT_TRUE(converges(cluster));
    EXPECT_EQ(cluster.galera.primary().size(), 3U);
    EXPECT_EQ(cluster.galera.bootstraps, 1);
  }
}

TEST(BringUpTest, ClusterRecoversFromFullPowerCut) {
  FakeCluster cluster;
  ASSERT_TRUE(converges(cluster));
  for (auto& host : cluster.hosts) host->power_off();
  for (auto& host : cluster.hosts) host->on = true;
  ASSERT_TRUE(converges(cluster));
  EXPECT_EQ(cluster.galera.bootstraps, 1);
  EXPECT_EQ(cluster.swarm.times_created, 1);
}

}  // namespace bring_up_test
}  // namespace skep::agent
