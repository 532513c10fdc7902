#include "coordinator/pki/authority.h"

#include <gmock/gmock.h>

#include "common/files.h"
#include "common/processes.h"
#include "common/reasons/commands.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator {
namespace authority_test {

using std::chrono::days;

class AuthorityTest : public testing::Test {
 protected:
  /// Returns a request that asks for far too much.
  std::string request(const std::string& curve = "P-256") {
    return run({.argv = {"openssl", "req", "-new", "-newkey", "ec", "-pkeyopt",
                         "ec_paramgen_curve:" + curve, "-nodes", "-keyout", directory / "key",
                         "-subj", "/CN=sw2", "-addext", "subjectAltName=DNS:server.dc1.consul",
                         "-addext", "basicConstraints=CA:TRUE"}})
        ->out;
  }
  bool verifies(const std::string& certificate, const std::string& trusted,
                const std::string& purpose = "sslserver") {
    EXPECT_TRUE(replace_file(directory / "ca", trusted));
    EXPECT_TRUE(replace_file(directory / "cert", certificate));
    return run({.argv = {"openssl", "verify", "-x509_strict", "-purpose", purpose, "-CAfile",
                         directory / "ca", directory / "cert"}})
        ->out.ends_with("OK\n");
  }

  test::TempDirectory directory;
  Utc now = std::chrono::floor<std::chrono::seconds>(SystemClock().now().utc);
  Authority authority = *Authority::create("one", now);
  CertificateProfile profile{
      .common_name = "sw1", .names = {"sw1", "10.77.0.11"}, .lifetime = days(3)};
};

TEST_F(AuthorityTest, TakesOnlyTheKeyFromTheRequest) {
  const auto certificate = authority.sign(request(), profile, now);
  ASSERT_TRUE(certificate) << certificate.error().message;
  const x509::Description description = x509::describe(*certificate)->front();
  EXPECT_EQ(description.subject, "CN=sw1");
  EXPECT_THAT(description.names, testing::ElementsAre("DNS:sw1", "IP:10.77.0.11"));
  EXPECT_EQ(description.not_before, now - kBackdating);
  EXPECT_EQ(description.not_after, now + days(3));
}

TEST_F(AuthorityTest, PassesStrictVerificationOnlyForItsUsagesAndIssuer) {
  const std::string server = *authority.sign(request(), profile, now);
  EXPECT_TRUE(verifies(server, authority.certificate()));
  EXPECT_FALSE(verifies(server, authority.certificate(), "sslclient"));
  EXPECT_FALSE(verifies(server, Authority::create("one", now)->certificate()));
  profile.client = true;
  EXPECT_TRUE(
      verifies(*authority.sign(request(), profile, now), authority.certificate(), "sslclient"));
}

TEST_F(AuthorityTest, RejectsInvalidRequests) {
  std::string forged = request();
  std::size_t in_signature = forged.find("-----END") - 10;
  if (forged[in_signature] == '\n') --in_signature;
  forged[in_signature] = forged[in_signature] == 'A' ? 'B' : 'A';
  for (const std::string& text : {std::string(), std::string("nonsense"), std::string(100'000, 'x'),
                                  request("P-224"), forged}) {
    const auto certificate = authority.sign(text, profile, now);
    ASSERT_FALSE(certificate);
    EXPECT_EQ(certificate.error().reason, Reason::CertificateRequestInvalid);
  }
}

TEST_F(AuthorityTest, RenewalRepairsAnExpiredOrFutureAuthority) {
  for (const days offset : {days(-4'000), days(400)}) {
    auto stored = Authority::parse(Authority::create("two", now + offset)->to_pem().reveal());
    const std::string before = stored->certificate();
    const std::string certificate = *stored->sign(request(), profile, now);
    EXPECT_FALSE(verifies(certificate, before));
    ASSERT_TRUE(stored->renew(now));
    EXPECT_TRUE(verifies(certificate, stored->certificate()));
    EXPECT_TRUE(verifies(certificate, before + stored->certificate()));
  }
}

}  // namespace authority_test
}  // namespace skep::coordinator
