#include "coordinator/core/signing.h"

#include <gmock/gmock.h>

#include "common/reasons/commands.h"
#include "common/reasons/health.h"
#include "coordinator/health/expiry.h"
#include "coordinator/policy/security/certificates.h"
#include "tests/fakes/coordinator/bring_up.h"
#include "tests/fakes/coordinator/fake_credentials.h"

namespace skep::coordinator {
namespace signing_test {

using namespace std::chrono_literals;
using enum protocol::TrustDomain;
using std::chrono::days;
using testing::Contains;

class SigningTest : public testing::Test {
 protected:
  void up() {
    const View view = harness.up();
    EXPECT_FALSE(view.error) << view.error->message;
  }
  IssuedCertificate issued(int number, protocol::TrustDomain domain) {
    const ClusterState state = read_cluster_state(harness.ledger());
    const IssuedCertificate* found = issued_certificate(state, node(number), domain);
    return found == nullptr ? IssuedCertificate{} : *found;
  }
  auto count(EventKind kind) {
    return std::ranges::count(harness.ledger().events({}, 100'000), kind, &LedgerEvent::kind);
  }

  BringUp harness;
};

TEST_F(SigningTest, GivesEachNodeOnlyWhatItsRoleNeeds) {
  harness.config().nodes.push_back({.name = node(4), .role = NodeRole::Arbitrator});
  up();
  const std::string server = "server." + harness.config().consul.datacenter + ".consul";
  EXPECT_THAT(issued(1, Consul).profile.names, Contains(server));
  EXPECT_THAT(issued(4, Consul).profile.names, testing::Not(Contains(server)));
  EXPECT_TRUE(issued(4, Galera).profile.client);
  EXPECT_FALSE(issued(1, Engine).profile.client);
  EXPECT_NE(issued(1, Client).certificate, "");
  EXPECT_EQ(issued(4, Client).certificate, "");
}

TEST_F(SigningTest, RenewsOnceWhenTheAddressChanges) {
  up();
  auto all = harness.ledger().get(fact::kCertificates.of(node(2)));
  all.front().profile.names.back() = "10.77.0.99";
  ASSERT_TRUE(harness.ledger().put({{fact::kCertificates.of(node(2)), all}}));
  const auto before = count(EventKind::CertificateSigned);
  up();
  EXPECT_EQ(count(EventKind::CertificateSigned), before + 1);
  EXPECT_THAT(issued(2, Engine).profile.names, Contains("10.77.0.12"));
}

TEST_F(SigningTest, ServiceRenewsShortLivedCertificatesWithoutAlarmsOrRestarts) {
  harness.config().security.certificate_lifetime = 2min;
  up();
  const IssuedCertificate engine = issued(1, Engine);
  harness.on_step = [&](Duration) {
    ASSERT_NE(harness.current_view().verdict.reason, Reason::CertificateExpiring);
  };
  harness.run(WatchRequest{}, 3min);
  EXPECT_GT(issued(1, Galera).expires_at(), harness.now().utc);
  EXPECT_EQ(issued(1, Engine), engine);
}

TEST_F(SigningTest, RenewsAfterAnOutagePastExpiry) {
  up();
  harness.shift_wall_clock(days(1'000));
  EXPECT_EQ(harness.observe().verdict.reason, Reason::CertificateExpiring);
  for (const int number : {1, 2, 3}) harness.power_off(number);
  up();
  for (const auto domain : kTrustDomains)
    EXPECT_GT(issued(3, domain).expires_at(), harness.now().utc);
}

TEST_F(SigningTest, PostponesDockersRenewalWhileANodeIsDown) {
  up();
  harness.shift_wall_clock(days(600));
  harness.power_off(3);
  harness.run(WatchRequest{}, 20s);
  EXPECT_GT(issued(1, Galera).renews_at(), harness.now().utc);
  EXPECT_LT(issued(1, Engine).renews_at(), harness.now().utc);
  up();
  EXPECT_GT(issued(1, Engine).renews_at(), harness.now().utc);
}

TEST_F(SigningTest, InvalidRequestKeepsTheOldCertificateAndWarns) {
  up();
  const IssuedCertificate before = issued(2, Galera);
  harness.agent(2).signing_request = [] { return "nonsense"; };
  const View view = harness.run(WatchRequest{}, 70s);
  EXPECT_EQ(view.nodes[1].verdict.reason, Reason::CertificateRequestInvalid);
  EXPECT_EQ(count(EventKind::CertificateRenewalFailed), 1);
  EXPECT_EQ(issued(2, Galera), before);
}

TEST_F(SigningTest, LimitsSignaturesForEverChangingRequests) {
  up();
  const auto before = count(EventKind::CertificateSigned);
  harness.agent(2).signing_request = [n = 0]() mutable {
    return "request key=" + std::to_string(++n);
  };
  harness.run(WatchRequest{}, 20s);
  EXPECT_LE(count(EventKind::CertificateSigned), before + 4);
}

TEST_F(SigningTest, TurnsTlsOnOnlyAfterDown) {
  harness.config().security.tls = false;
  up();
  harness.config().security.tls = true;
  EXPECT_FALSE(harness.down().security.tls);
  EXPECT_EQ(issued(1, Galera).certificate, "");
  up();
  EXPECT_NE(issued(1, Galera).certificate, "");
}

TEST(MaterialTest, IsCreatedBeforeAndDeletedAfterTheLedgerWrite) {
  using testing::_, testing::ElementsAre, testing::VariantWith;
  RunState run(three_nodes(), WatchRequest{}, {}, {}, sample_keyring());
  run.save(Put{{set_credential_state(Credential::GossipKey, {2, RotationPhase::Distribute})}});
  EXPECT_THAT(run.take_effects(),
              ElementsAre(VariantWith<CreateMaterial>(_), VariantWith<Save>(_)));
  EXPECT_TRUE(run.awaits_material());
  run.save(Put{{set_credential_state(Credential::GossipKey, {2})}});
  EXPECT_THAT(run.take_effects(),
              ElementsAre(VariantWith<Save>(_), VariantWith<DeleteMaterial>(_)));
}

TEST(MaterialTest, RenewsInternalAuthoritiesAndWarnsAboutTheClients) {
  const Now now{.utc = fake_material({}).expires_at - days(100)};
  RunState run(three_nodes(), WatchRequest{}, {}, now, sample_keyring());
  renew_due_authorities(run);
  for (const Action& effect : run.take_effects()) {
    const auto* renewal = std::get_if<RenewAuthority>(&effect);
    if (renewal == nullptr) continue;
    Material renewed = fake_material(renewal->id);
    renewed.expires_at += kAuthorityLifetime;
    run.on_material_stored({renewal->id, renewed});
  }
  Conditions conditions;
  check_authorities(run.policy_input(), run.keyring(), conditions);
  const std::vector<Condition> raised = conditions.take();
  ASSERT_EQ(raised.size(), 1U);
  EXPECT_THAT(raised[0].message, testing::HasSubstr("skep rotate client-ca"));
}

}  // namespace signing_test
}  // namespace skep::coordinator
