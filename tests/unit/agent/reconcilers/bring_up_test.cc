// Runs the reconcilers together on three fake hosts, from mounted disks to a serving cluster.

#include "tests/support/bring_up.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/fakes/cluster_host.h"

namespace skep::agent {
namespace bring_up_test {

using support::converges;
using support::FakeCluster;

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
