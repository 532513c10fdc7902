#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/reconcilers/host/connectivity/reconciler.h"
#include "common/reasons/host.h"
#include "tests/fakes/cluster_host.h"
#include "tests/support/pass_outcome.h"
#include "tests/support/power_cuts.h"

namespace skep::agent::connectivity {
namespace connectivity_test {

using support::FailsWith;
using support::WaitsWith;
using testing::IsEmpty;

class ConnectivityTest : public testing::Test {
 protected:
  support::FakeCluster cluster;
  support::ClusterHost& host = *cluster.hosts[0];

  std::string run() { return run(support::context_of(0)); }
  std::string run(const Context& context) {
    auto outcome = support::run_pass(ConnectivityReconciler(context), host);
    return support::outcome_of(outcome);
  }
};

TEST_F(ConnectivityTest, RefusedConnectionCountsAsReachable) {
  EXPECT_EQ(run(), "");
}

TEST_F(ConnectivityTest, NamesUnreachablePorts) {
  cluster.hosts[1]->on = false;
  EXPECT_THAT(
      run(), WaitsWith(Reason::PeerPortsUnreachable,
                       "sw2 10.77.0.12:2377, sw2 10.77.0.12:7946, sw2 10.77.0.12:8300 and 1 more"));
}

TEST_F(ConnectivityTest, JoiningAnExistingClusterNeedsOneReachablePeer) {
  cluster.hosts[1]->on = false;
  auto context = support::context_of(0);
  context.spec.galera.state_uuid = "u";
  EXPECT_EQ(run(context), "");
  cluster.hosts[2]->on = false;
  EXPECT_NE(run(context), "");
}

TEST_F(ConnectivityTest, IgnoresExcludedPeers) {
  cluster.hosts[1]->on = false;
  auto context = support::context_of(0);
  context.spec.peers[1].excluded = true;
  EXPECT_EQ(run(context), "");
}

TEST_F(ConnectivityTest, IgnoresDownPeersAfterJoiningAQuorum) {
  host.files["/var/lib/skep/consul/raft"] = "log";
  cluster.hosts[1]->on = false;
  EXPECT_EQ(run(), "");
}

TEST_F(ConnectivityTest, NamesTheProgramOnARequiredPort) {
  host.listening =
      "LISTEN 0 128 0.0.0.0:22 0.0.0.0:* users:((\"sshd\",pid=88,fd=3))\n"
      "LISTEN 0 80 *:3306 *:* users:((\"mariadbd\",pid=612,fd=21))\n";
  EXPECT_THAT(run(), FailsWith(Reason::PortInUse, "mariadbd, pid 612"));
}

TEST_F(ConnectivityTest, AllowsExpectedProgramsAndOtherAddresses) {
  host.listening =
      "LISTEN 0 128 127.0.0.53%lo:53 0.0.0.0:* users:((\"systemd-resolve\",pid=7,fd=3))\n"
      "LISTEN 0 128 10.77.0.11:53 0.0.0.0:* users:((\"consul\",pid=9,fd=3))\n"
      "LISTEN 0 80 127.0.0.1:3306 0.0.0.0:* users:((\"mariadbd\",pid=612,fd=21))\n"
      "LISTEN 0 80 10.77.0.11:2376 0.0.0.0:* users:((\"dockerd\",pid=6,fd=2))\n";
  EXPECT_EQ(run(), "");
}

TEST(ConnectivityFactsTest, SkipsMalformedLines) {
  EXPECT_THAT(parse_listeners("what\nLISTEN 0 1 here there\nLISTEN 0 1 1.2.3.4:x\n"), IsEmpty());
}

}  // namespace connectivity_test
}  // namespace skep::agent::connectivity
