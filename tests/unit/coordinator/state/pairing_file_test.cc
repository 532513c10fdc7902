#include "coordinator/state/pairing_file.h"

#include <gmock/gmock.h>

#include <functional>

#include "common/reasons/operations.h"
#include "coordinator/pki/authority.h"
#include "coordinator/pki/credential_store.h"
#include "coordinator/pki/site_secrets.h"
#include "coordinator/state/client_credentials.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator {
namespace pairing_file_test {

class PairingFileTest : public testing::Test {
 protected:
  static Secret new_authority() {
    return Authority::create("ca", SystemClock().now().utc)->to_pem();
  }

  test::TempDirectory directory;
  PairingFile file{.primary = {0, "vega", true, {"10.0.8.11:3306"}, "10.0.8.0/24"},
                   .replica = {1, "lyra", true, {}, "10.0.9.0/24"},
                   .leadership = {1, 0},
                   .password = Secret("hunter2"),
                   .series = "11.8",
                   .fixed_settings = {"lower_case_table_names=1"},
                   .repository = {.location = "rest:https://h/",
                                  .password = Secret("p"),
                                  .environment = {{"RESTIC_REST_PASSWORD", Secret("q")}}},
                   .client_ca = new_authority()};
};

TEST_F(PairingFileTest, SurvivesARoundTrip) {
  const auto decoded = decode_pairing_file(encode_pairing_file(file).reveal());
  ASSERT_TRUE(decoded) << decoded.error().message;
  EXPECT_TRUE(*decoded == file);
}

TEST_F(PairingFileTest, RejectsOtherFiles) {
  for (const char* text : {"", "[]", "{}", R"({"skep_pairing": 1})", R"({"skep_pairing": 2})"}) {
    const auto decoded = decode_pairing_file(text);
    ASSERT_FALSE(decoded) << text;
    EXPECT_EQ(decoded.error().reason, Reason::PairingFileInvalid);
  }
  EXPECT_FALSE(read_pairing_file(directory / "missing"));
}

TEST_F(PairingFileTest, RejectsValuesThatMustNotReachASpec) {
  const std::vector<std::function<void(PairingFile&)>> defects{
      [](PairingFile& bad) { bad.primary.name = "a'b"; },
      [](PairingFile& bad) { bad.primary.addresses = {"host"}; },
      [](PairingFile& bad) { bad.primary.subnet = "any"; },
      [](PairingFile& bad) { bad.replica.number = 0; },
      [](PairingFile& bad) { bad.replica.number = protocol::kMaxSiteNumber + 1; },
      [](PairingFile& bad) { bad.leadership.primary = 1; },
      [](PairingFile& bad) { bad.password = Secret(std::string(33, 'a')); },
      [](PairingFile& bad) { bad.client_ca = Secret("none"); }};
  for (const auto& add_defect : defects) {
    PairingFile bad = file;
    add_defect(bad);
    EXPECT_FALSE(decode_pairing_file(encode_pairing_file(bad).reveal()));
  }
}

TEST_F(PairingFileTest, TheClientAuthorityIsAdoptedUntilAnotherHasIssuedACertificate) {
  Facts facts;
  EXPECT_TRUE(adopt_client_authority(new_authority(), directory.path(), facts));
  EXPECT_TRUE(adopt_client_authority(file.client_ca, directory.path(), facts));

  const NodeId node("sw1");
  const IssuedCertificate issued{.domain = protocol::TrustDomain::Client};
  facts.apply({{fact::kCertificates.of(node), std::vector{issued}}});
  EXPECT_TRUE(adopt_client_authority(file.client_ca, directory.path(), facts));
  EXPECT_FALSE(adopt_client_authority(new_authority(), directory.path(), facts));
  EXPECT_EQ(read_authority(directory.path(), {Credential::ClientCa})->certificate(),
            Authority::parse(file.client_ca.reveal())->certificate());
}

TEST_F(PairingFileTest, ARecordedPairingNeedsItsPassword) {
  const Facts facts(FactUpdates{{fact::kPairedSites, std::vector{file.replica}}});
  EXPECT_FALSE(check_site_passwords(read_site_secrets(directory.path()), facts));

  SystemRandom random;
  const auto password = ensure_site_password(directory.path(), 1, random);
  ASSERT_TRUE(password);
  EXPECT_LE(password->reveal().size(), kMaxSitePasswordLength);
  EXPECT_EQ(ensure_site_password(directory.path(), 1, random)->reveal(), password->reveal());
  EXPECT_TRUE(check_site_passwords(read_site_secrets(directory.path()), facts));
}

}  // namespace pairing_file_test
}  // namespace skep::coordinator
