#include "common/reasons/certificates.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/reconcilers/certificates/reconciler.h"
#include "tests/fakes/cluster_host.h"
#include "tests/fakes/fake_certificates.h"
#include "tests/support/pass_outcome.h"
#include "tests/support/power_cuts.h"

namespace skep::agent::certificates {
namespace certificates_test {

using protocol::TrustDomain;
using support::FailsWith;
using support::WaitsWith;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr const char* kCa = "/etc/skep/tls/galera/ca.pem";
constexpr const char* kCertificate = "/etc/skep/tls/galera/cert.pem";
constexpr const char* kKey = "/etc/skep/tls/galera/key.pem";

class CertificatesTest : public testing::Test {
 protected:
  void SetUp() override {
    context.spec.tls.identities = {{TrustDomain::Galera, fakes::fake_authority("ours")}};
    ASSERT_THAT(run(), WaitsWith(Reason::AwaitingCertificate));
    ASSERT_FALSE(host.has(kKey));
    identity().certificate = signed_by("ours", Utc(100s));
    ASSERT_EQ(run(), "");
    context.serving = Serving::Yes;
  }

  std::string run() {
    const CertificatesReconciler reconciler(context);
    Runner runner(reconciler);
    while (auto effect = runner.next()) {
      is_drift = is_drift || (runner.is_changing() && !runner.restores_service());
      runner.on_result(host.execute(*effect));
    }
    EXPECT_TRUE(*runner.outcome() || runner.failed_tolerably());
    found = runner.findings().certificates;
    changes = runner.changes();
    return support::outcome_of(*runner.outcome());
  }
  protocol::IdentitySpec& identity() { return context.spec.tls.identities.front(); }
  std::string signed_by(const char* authority, Utc end = Utc::max()) {
    return fakes::fake_certificate(found.requests.at(0).request, fakes::fake_authority(authority),
                                   end);
  }

  support::FakeCluster cluster;
  support::ClusterHost& host = *cluster.hosts[0];
  Context context = support::context_of(0);
  protocol::CertificatesFindings found;
  std::vector<std::string> changes;
  bool is_drift = false;  // `drift: report` would have withheld a change.
};

TEST_F(CertificatesTest, KeepsTheOldKeyUntilTheNewOneIsSigned) {
  const std::string old_key = host.files[kKey];
  identity().key_version = 2;
  identity().certificate.clear();
  EXPECT_THAT(run(), FailsWith(Reason::AwaitingCertificate));
  EXPECT_THAT(found.pending, ElementsAre(TrustDomain::Galera));
  EXPECT_EQ(host.files[kKey], old_key);
  identity().certificate = signed_by("ours");
  EXPECT_EQ(run(), "");
  EXPECT_THAT(found.pending, IsEmpty());
  EXPECT_NE(host.files[kKey], old_key);
  EXPECT_FALSE(is_drift);
}

TEST_F(CertificatesTest, NeverInstallsAnInvalidCertificate) {
  identity().certificate = signed_by("theirs");
  EXPECT_THAT(run(), FailsWith(Reason::CertificateUntrusted, kCertificate));
  EXPECT_THAT(changes, IsEmpty());
}

TEST_F(CertificatesTest, NamesAndRestoresTheFileThatWasChanged) {
  const auto original = host.files;
  const protocol::IdentitySpec other = fakes::fake_identity(TrustDomain::Galera);
  const std::vector<std::array<std::string, 3>> cases{
      {kCertificate, other.certificate, "does not match"},
      {kCertificate, signed_by("theirs"), "is not trusted"},
      {kCertificate, signed_by("ours", Utc{}), "expired"},
      {kCertificate, signed_by("ours"), "is not the certificate"},
      {kKey, other.supplied_key.reveal(), "does not match"},
      {kKey, "", "is not a private key"},
      {kCa, other.authorities, "has other"},
      {kCa, identity().authorities + other.authorities, "has other"}};
  for (const auto& [path, text, predicate] : cases) {
    host.files[path] = text;
    EXPECT_EQ(run(), "");
    EXPECT_THAT(changes, ElementsAre(HasSubstr(path + " " + predicate)));
    EXPECT_EQ(host.files, original);
  }
  EXPECT_TRUE(is_drift);
}

TEST_F(CertificatesTest, AlwaysRepairsTheFilesOfAStoppedMember) {
  context.serving = Serving::No;
  host.files.erase(kKey);
  EXPECT_EQ(run(), "");
  EXPECT_FALSE(is_drift);
}

TEST_F(CertificatesTest, ExpiryHoldsBackOnlyAStoppedMemberUntilTheRenewal) {
  host.identities.now = Utc(200s);
  EXPECT_THAT(run(), FailsWith(Reason::CertificateExpired, kCertificate));
  context.serving = Serving::No;
  EXPECT_THAT(run(), WaitsWith(Reason::CertificateExpired, kCertificate));
  identity().certificate = signed_by("ours");
  EXPECT_EQ(run(), "");
}

TEST_F(CertificatesTest, DoesNotAskForADockerRestartWhileTheMemberJoins) {
  identity() = fakes::fake_identity(TrustDomain::Engine);
  ASSERT_EQ(run(), "");
  identity() = fakes::fake_identity(TrustDomain::Engine, 2);
  context.serving = Serving::Starting;
  EXPECT_THAT(run(), FailsWith(Reason::AwaitingCertificate));
  context.serving = Serving::Yes;
  EXPECT_EQ(run(), "");
}

TEST_F(CertificatesTest, CompletesARenewalAfterAPowerCut) {
  identity() = fakes::fake_identity(TrustDomain::Galera, 2);
  support::Reconcilers reconcilers;
  reconcilers.push_back(std::make_unique<CertificatesReconciler>(context));
  const int effects = support::cut_at_every_effect<support::OneHost>(
      [&] {
        auto node = std::make_unique<support::OneHost>();
        node->host().files = host.files;
        return node;
      },
      reconcilers,
      [](support::OneHost& node) { return testing::PrintToString(node.host().files); });
  EXPECT_GT(effects, 3);
}

}  // namespace certificates_test
}  // namespace skep::agent::certificates
