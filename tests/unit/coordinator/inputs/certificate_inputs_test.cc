#include "coordinator/inputs/certificate_inputs.h"

#include <gmock/gmock.h>

#include "common/files.h"
#include "common/reasons/certificates.h"
#include "coordinator/pki/authority.h"
#include "coordinator/pki/client_certificate.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator {
namespace certificate_inputs_test {

class CertificateInputsTest : public testing::Test {
 protected:
  CertificateInputsTest() {
    write(tls.certificate_file, identity.certificate);
    write(tls.key_file, identity.key.reveal());
    write(tls.ca_file, identity.authorities);
  }
  x509::Identity issue() const {
    const CertificateProfile profile{"db", {"db.example.com"}, true, false, std::chrono::days(1)};
    return Authority::create("Example", now).value().issue_identity(profile, now).value();
  }
  static void write(const std::string& path, const std::string& text) {
    EXPECT_TRUE(replace_file(path, text));
  }
  void expect_rejected(ReasonCode reason, const std::string& path) const {
    const auto read = read_certificate_inputs(tls, now);
    ASSERT_FALSE(read);
    EXPECT_EQ(read.error().reason, reason);
    EXPECT_THAT(read.error().message, testing::HasSubstr(path));
  }

  skep::test::TempDirectory directory;
  Utc now{std::chrono::days(20'000)};
  x509::Identity identity = issue();
  ClientTlsConfig tls{.names = {"db.example.com"},
                      .certificate_file = directory.path() + "/db.pem",
                      .key_file = directory.path() + "/db.key",
                      .ca_file = directory.path() + "/ca.pem"};
};

TEST_F(CertificateInputsTest, CoordinatorReadsTheCopy) {
  EXPECT_FALSE(load_supplied_certificate(directory.path(), tls));
  ASSERT_TRUE(
      store_supplied_certificate(directory.path(), read_certificate_inputs(tls, now).value()));
  ASSERT_TRUE(load_supplied_certificate(directory.path(), tls));
  EXPECT_EQ(tls.supplied.key, identity.key);
  EXPECT_EQ(tls.expires, now + std::chrono::days(1));
}

TEST_F(CertificateInputsTest, NamesTheFileAtFault) {
  tls.names.emplace_back("10.0.0.9");
  expect_rejected(Reason::CertificateUnsuitable, tls.certificate_file);
  now += std::chrono::days(2);
  expect_rejected(Reason::CertificateExpired, tls.certificate_file);
  write(tls.key_file, issue().key.reveal());
  expect_rejected(Reason::CertificateKeyMismatch, tls.key_file);
  write(tls.ca_file, identity.authorities + identity.key.reveal());
  expect_rejected(Reason::CertificateUnreadable, tls.ca_file);
}

}  // namespace certificate_inputs_test
}  // namespace skep::coordinator
