#include "common/x509.h"

#include <gmock/gmock.h>

#include "common/reasons/certificates.h"
#include "tests/support/test_certificates.h"

namespace skep::x509 {
namespace x509_test {

using std::chrono::days;

class X509Test : public testing::Test {
 protected:
  Identity identity = test::self_signed(
      "-addext subjectAltName=DNS:*.example.com,IP:10.0.0.1 -addext extendedKeyUsage=serverAuth");
  Utc now = SystemClock().now().utc;

  Defect defect(const Usage& usage = {}) {
    return find_defect(identity, usage, now).value_or(Defect{});
  }
};

TEST_F(X509Test, DescribesEachCertificate) {
  const auto all = describe(identity.certificate + test::self_signed().certificate);
  ASSERT_EQ(all.value().size(), 2U);
  EXPECT_EQ(all->front().subject, "CN=db");
  EXPECT_THAT(all->front().names, testing::ElementsAre("DNS:*.example.com", "IP:10.0.0.1"));
  EXPECT_EQ(std::chrono::round<days>(all->front().not_after - now), days(1));
  EXPECT_FALSE(describe(""));
  EXPECT_FALSE(describe(identity.certificate + identity.certificate.substr(0, 200)));
}

TEST_F(X509Test, ChecksNamesAndUsage) {
  EXPECT_EQ(defect({.names = {"DNS:db.example.com", "IP:10.0.0.1"}}).predicate, "");
  EXPECT_EQ(defect({.names = {"IP:10.0.0.2"}}).predicate, "is not valid for 10.0.0.2");
  EXPECT_EQ(defect({.names = {"DNS:db.example.org"}}).reason, Reason::CertificateUnsuitable);
  EXPECT_EQ(defect({.client = true}).reason, Reason::CertificateUnsuitable);
}

TEST_F(X509Test, RejectsCurvesThatTlsCannotUse) {
  const auto reason_for = [this](const std::string& curve) {
    identity = test::self_signed("-pkeyopt ec_paramgen_curve:" + curve);
    now = SystemClock().now().utc;
    return defect().reason;
  };
  EXPECT_EQ(reason_for("P-384"), Reason::None);
  EXPECT_EQ(reason_for("P-224"), Reason::CertificateUnsuitable);
  EXPECT_EQ(reason_for("secp256k1"), Reason::CertificateUnsuitable);
}

TEST_F(X509Test, ChecksThePeriod) {
  now += days(2);
  EXPECT_EQ(defect().reason, Reason::CertificateExpired);
  now -= days(4);
  EXPECT_EQ(defect().reason, Reason::CertificateNotYetValid);
}

TEST_F(X509Test, ChecksTheAuthorityAndTheKey) {
  const Identity other = test::self_signed();
  identity.authorities = other.authorities;
  EXPECT_EQ(defect().reason, Reason::CertificateUntrusted);
  identity.authorities += identity.certificate;
  EXPECT_EQ(defect().reason, Reason::None);
  identity.key = other.key;
  EXPECT_EQ(defect().reason, Reason::CertificateKeyMismatch);
}

TEST_F(X509Test, NamesThePartThatItCannotRead) {
  identity.key = Secret("text");
  EXPECT_EQ(defect().part, Part::Key);
  identity.certificate.resize(100);
  EXPECT_EQ(defect().part, Part::Certificate);
  identity.authorities.clear();
  EXPECT_EQ(defect().part, Part::Authorities);
  EXPECT_EQ(defect().reason, Reason::CertificateUnreadable);
}

}  // namespace x509_test
}  // namespace skep::x509
