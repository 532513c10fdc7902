#include <gmock/gmock.h>

#include <utility>

#include "tests/fakes/fake_certificates.h"
#include "tests/unit/agent/routing/routed_cluster.h"

namespace skep::agent::routing {
namespace {

class MonitorAccountTest : public RoutedCluster {
 protected:
  /// Takes `recipients` through the phases of a rotation, with long delays between them.
  void rotate(const std::set<std::size_t>& recipients = {0, 1, 2}) {
    protocol::MonitorLogin& login = spec.endpoint.monitor;
    const auto publish = [&] {
      for (const std::size_t i : recipients) {
        send_spec({i});
        run(10s);
        EXPECT_EQ(nodes[i].router.status().account_revision, login.revision);
      }
    };
    login.also_accepted = Secret("new");
    ++login.revision;
    publish();
    std::swap(login.password, login.also_accepted);
    publish();
    login.also_accepted = {};
    ++login.revision;
    publish();
  }
};

TEST_F(MonitorAccountTest, RotationFailsNoProbe) {
  failed_logins = 0;
  rotate();
  EXPECT_THAT(tables.passwords, testing::ElementsAre("new"));
  EXPECT_TRUE(tables.requires_tls);
  EXPECT_EQ(failed_logins, 0);
  for (const Node& node : nodes) EXPECT_EQ(node.proxy_changes, 0);
}

TEST_F(MonitorAccountTest, OldSpecDoesNotRestoreARetiredPassword) {
  rotate({1, 2});
  for (int second = 0; second < 60; ++second) {
    run(1s);
    ASSERT_THAT(tables.passwords, testing::ElementsAre("new"));
  }
  EXPECT_EQ(writer_port(0), "sw1");
}

TEST_F(MonitorAccountTest, RestoredDataGetsTheCurrentPassword) {
  const fakes::FakeRoutingTables backup = tables;
  rotate();
  tables = backup;
  run(15s);
  EXPECT_THAT(tables.passwords, testing::ElementsAre("new"));
}

TEST_F(MonitorAccountTest, UntrustedCertificateCountsOnlyIfOthersAreTrusted) {
  const std::string foreign = fakes::fake_identity(protocol::TrustDomain::Galera).certificate;
  for (Node& node : nodes) node.member.certificate = foreign;
  run(60s);
  for (const Node& node : nodes) EXPECT_EQ(node.proxy_changes, 0);
  nodes[1].member.certificate = nodes[2].member.certificate = "";
  run(22s);
  EXPECT_EQ(writer_port(0), "sw2");
}

}  // namespace
}  // namespace skep::agent::routing
