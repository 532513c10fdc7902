#include "coordinator/policy/security/client_tls.h"

#include <gmock/gmock.h>

#include "tests/fakes/coordinator/bring_up.h"
#include "tests/fakes/coordinator/fake_credentials.h"

namespace skep::coordinator {
namespace client_tls_test {

class ClientTlsTest : public testing::Test {
 protected:
  PolicyInput input() const { return {config, request, state, fleet, {}}; }
  protocol::MonitorLogin login_in(CredentialState passwords) {
    state.facts.apply({set_credential_state(Credential::Passwords, passwords)});
    return monitor_login(input(), sample_keyring(state.facts));
  }

  Config config = three_nodes();
  Request request;
  ClusterState state;
  Fleet fleet = make_fleet(config, Tick{});
};

TEST_F(ClientTlsTest, NamesCoverEveryWayToReachAMember) {
  config.client.virtual_ip = "10.77.0.100";
  config.client_tls.names = {"db.example.com"};
  config.nodes[2].role = NodeRole::Arbitrator;
  state.facts.apply({{fact::kPrivateAddress.of(NodeId("sw3")), "10.77.0.13"}});
  for (const char* name :
       {"10.77.0.100", "10.77.0.13", "sw2", "db.example.com", "writer.mariadb.service.consul"})
    EXPECT_THAT(client_certificate_names(input()), testing::Contains(name));
}

TEST_F(ClientTlsTest, ArbitratorDoesNotGetTheSuppliedKey) {
  config.client_tls = {.names = {"db"}, .certificate_file = "db.pem"};
  fleet.nodes[2].arbitrator = true;
  for (const NodeState& each : fleet.nodes) {
    protocol::TlsSpec tls;
    add_supplied_certificate(config, each, tls);
    EXPECT_EQ(tls.identities.empty(), each.arbitrator);
  }
}

TEST_F(ClientTlsTest, RevisionIncreasesWhenTheAcceptedPasswordsChange) {
  const auto before = login_in({1, RotationPhase::Settled});
  const auto distributed = login_in({2, RotationPhase::Distribute});
  const auto activated = login_in({2, RotationPhase::Activate});
  const auto retired = login_in({2, RotationPhase::Retire});
  EXPECT_LT(before.revision, distributed.revision);
  EXPECT_EQ(activated.revision, distributed.revision);
  EXPECT_EQ(activated.password, distributed.also_accepted);
  EXPECT_LT(activated.revision, retired.revision);
  EXPECT_EQ(retired, login_in({2, RotationPhase::Settled}));
}

}  // namespace client_tls_test
}  // namespace skep::coordinator
