#include "coordinator/pki/ca.h"

#include <gmock/gmock.h>
#include <sys/stat.h>

#include "common/files.h"
#include "common/processes.h"
#include "coordinator/config/limits.h"
#include "coordinator/pki/secrets.h"
#include "coordinator/store/identity.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator {
namespace ca_test {

using testing::HasSubstr;

unsigned file_mode(const std::string& path) {
  struct stat file {};
  return ::stat(path.c_str(), &file) == 0 ? file.st_mode & 0777U : 0U;
}

class CaTest : public testing::Test {
 protected:
  std::string openssl(std::vector<std::string> argv) {
    argv.insert(argv.begin(), "openssl");
    const auto result = run({.argv = std::move(argv)});
    return result ? result->out + result->err : result.error().message;
  }
  /// Returns a certificate request with the subject alternative names `names`.
  std::string request(const std::string& names) {
    const std::string path = directory.path() + "/request.pem";
    openssl({"req", "-new", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
             "-keyout", directory.path() + "/node.pem", "-subj", "/CN=sw1", "-addext",
             "subjectAltName=" + names, "-out", path});
    return read_file(path)->value_or("");
  }
  std::unique_ptr<CertificateAuthority> open() {
    return std::move(*open_ca(directory.path() + "/state", "vega"));
  }

  test::TempDirectory directory;
  const CertificateSubject sw1{.name = "sw1", .address = "10.77.0.11"};
};

TEST_F(CaTest, CreatesAuthorityOnceWithPrivateKeys) {
  const std::string first = open()->certificate();

  EXPECT_EQ(open()->certificate(), first);
  EXPECT_EQ(file_mode(directory.path() + "/state/ca/key.pem"), 0600U);
  EXPECT_EQ(file_mode(directory.path() + "/state/operator/key.pem"), 0600U);
}

TEST_F(CaTest, SignsForTheNodesOwnNameAndAddress) {
  const auto ca = open();
  const auto certificate = ca->sign(request("DNS:sw1,IP:10.77.0.11"), sw1);

  ASSERT_TRUE(certificate) << certificate.error().message;
  const auto left = certificate_expiry(*certificate) - SystemClock().now().utc;
  EXPECT_NEAR(static_cast<double>(left / std::chrono::hours(24)), kCertificateDays, 2);
  EXPECT_EQ(certificate_expiry("none"), Utc{});
  const std::string path = directory.path() + "/cert.pem";
  ASSERT_TRUE(replace_file(path, *certificate));
  const std::string state = directory.path() + "/state";
  EXPECT_THAT(openssl({"verify", "-purpose", "sslserver", "-CAfile", state + "/ca/cert.pem", path}),
              HasSubstr("OK"));
  // Only the operator's certificate can authenticate a Docker client.
  EXPECT_THAT(openssl({"verify", "-purpose", "sslclient", "-CAfile", state + "/ca/cert.pem", path}),
              testing::Not(HasSubstr("OK")));
  EXPECT_THAT(openssl({"verify", "-purpose", "sslclient", "-CAfile", state + "/operator/ca.pem",
                       state + "/operator/cert.pem"}),
              HasSubstr("OK"));
  const std::string text = openssl({"x509", "-in", path, "-noout", "-text"});
  EXPECT_THAT(text, HasSubstr("DNS:sw1, IP Address:10.77.0.11"));
}

TEST_F(CaTest, RefusesTheNameOfAnotherNode) {
  const auto certificate = open()->sign(request("DNS:sw1,DNS:sw2"), sw1);

  ASSERT_FALSE(certificate);
  EXPECT_EQ(certificate.error().code, Code::Refused);
  EXPECT_THAT(certificate.error().message, HasSubstr("sw2"));
  EXPECT_EQ(open()->sign(request("IP:10.77.0.12"), sw1).error().code, Code::Refused);
}

TEST_F(CaTest, RejectsMalformedRequest) {
  EXPECT_EQ(open()->sign("nonsense", sw1).error().code, Code::Invalid);
  EXPECT_EQ(open()->sign(std::string(100'000, 'x'), sw1).error().code, Code::Invalid);
}

TEST_F(CaTest, RenewsExpiringOperatorCertificate) {
  const std::string state = directory.path() + "/state";
  const std::string path = state + "/operator/cert.pem";
  open();
  const std::string first = read_file(path)->value_or("");
  open();
  EXPECT_EQ(read_file(path)->value_or(""), first);
  openssl({"req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
           "-keyout", directory.path() + "/other.pem", "-subj", "/CN=operator", "-days", "3",
           "-out", path});
  ASSERT_LT(certificate_expiry(read_file(path)->value_or("")) - SystemClock().now().utc,
            kCertificateExpiryWarning);

  open();

  EXPECT_GT(certificate_expiry(read_file(path)->value_or("")) - SystemClock().now().utc,
            kCertificateExpiryWarning);
  EXPECT_THAT(openssl({"verify", "-purpose", "sslclient", "-CAfile", state + "/ca/cert.pem", path}),
              HasSubstr("OK"));
}

TEST_F(CaTest, DoesNotRegenerateMissingKey) {
  open();
  ASSERT_TRUE(remove_file(directory.path() + "/state/ca/key.pem"));

  EXPECT_EQ(open_ca(directory.path() + "/state", "vega").error().code, Code::Corrupt);
}

TEST(SecretsTest, CreatesSecretsOnceWithPrivateMode) {
  const test::TempDirectory directory;
  SystemRandom random;
  EXPECT_FALSE(read_secrets(directory.path())->has_value());

  const auto created = load_or_create_secrets(directory.path(), random);
  ASSERT_TRUE(created) << created.error().message;
  const auto again = load_or_create_secrets(directory.path(), random);
  const auto loaded = read_secrets(directory.path());

  EXPECT_EQ(created->gossip_key.reveal().size(), 44U);
  EXPECT_EQ(created->root_password.reveal().size(), 32U);
  EXPECT_EQ(again->root_password, created->root_password);
  EXPECT_EQ((*loaded)->curve.secret_key, created->curve.secret_key);
  for (const char* name : {"gossip_key", "root_password", "curve"}) {
    EXPECT_EQ(file_mode(directory.path() + "/secrets/" + name), 0600U) << name;
  }
}

TEST(IdentityTest, CreatesIdentityOnceAndRejectsPartialOne) {
  SystemRandom random;
  const auto ledger = make_memory_ledger();
  const auto created = load_or_create_identity(*ledger, random);
  ASSERT_TRUE(created);
  EXPECT_EQ(created->cluster.value.size(), 16U);
  EXPECT_EQ(load_or_create_identity(*ledger, random)->instance, created->instance);

  const auto broken = make_memory_ledger();
  ASSERT_TRUE(broken->put({{fact::kClusterId, ClusterId("x")}}));
  EXPECT_EQ(load_or_create_identity(*broken, random).error().code, Code::Corrupt);
}

}  // namespace ca_test
}  // namespace skep::coordinator
