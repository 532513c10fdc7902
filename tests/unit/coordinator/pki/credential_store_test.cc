#include "coordinator/pki/credential_store.h"

#include <gmock/gmock.h>

#include <filesystem>
#include <set>

#include "common/files.h"
#include "common/processes.h"
#include "common/x509.h"
#include "coordinator/pki/operator_certificate.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator {
namespace credential_store_test {

class CredentialStoreTest : public testing::Test {
 protected:
  Result<Keyring> open() { return open_keyring(directory.path(), facts, now); }
  std::string text(const std::string& file) { return read_file(directory / file)->value_or(""); }
  bool is_private(const std::string& file) {
    return std::filesystem::status(directory / file).permissions() == std::filesystem::perms(0600);
  }
  std::string operator_certificate() {
    EXPECT_TRUE(open());
    EXPECT_TRUE(ensure_operator_certificate(directory.path(), facts, now));
    return text("operator/cert.pem");
  }

  test::TempDirectory directory;
  Facts facts;
  Utc now = SystemClock().now().utc;
};

TEST_F(CredentialStoreTest, CreatesPrivateMaterialOnce) {
  EXPECT_TRUE(read_keyring(directory.path()).entries.empty());
  const Keyring keyring = *open();
  EXPECT_TRUE(open()->entries == keyring.entries);
  EXPECT_TRUE(read_keyring(directory.path()).entries == keyring.entries);
  EXPECT_EQ(keyring.active(facts, Credential::GossipKey).secret.reveal().size(), 44U);
  EXPECT_EQ(keyring.active(facts, Credential::Passwords).secret.reveal().size(), 32U);
  std::set<std::string> subjects;
  for (const auto& [id, material] : keyring.entries) {
    EXPECT_TRUE(is_private(credential_file(id)));
    EXPECT_THAT(material.public_part, testing::Not(testing::HasSubstr("PRIVATE")));
    if (material.can_sign) subjects.insert(x509::describe(material.public_part)->front().subject);
  }
  EXPECT_EQ(subjects.size(), kTrustDomains.size());
}

TEST_F(CredentialStoreTest, OnlyAClassicSwarmDependsOnTheSecretOfTheStoreTokens) {
  ASSERT_TRUE(open());
  facts.apply({{fact::kAgentKey.of(NodeId("sw1")), "key"}});
  ASSERT_TRUE(delete_credential(directory.path(), {Credential::NodeKeys}));
  EXPECT_TRUE(open());
  facts.apply({{fact::kSwarmKind, protocol::SwarmKind::Classic}});
  ASSERT_TRUE(delete_credential(directory.path(), {Credential::NodeKeys}));
  EXPECT_FALSE(open());
}

TEST_F(CredentialStoreTest, DeletesOlderVersionsButKeepsNewerOnes) {
  for (const std::uint64_t version : {1U, 2U, 3U})
    ASSERT_TRUE(create_credential(directory.path(), {Credential::GossipKey, version}, now));
  facts.apply({set_credential_state(Credential::GossipKey, {2})});
  ASSERT_TRUE(open());
  EXPECT_EQ(text("secrets/gossip_key.1"), "");
  EXPECT_NE(text("secrets/gossip_key.3"), "");
}

TEST_F(CredentialStoreTest, AcceptsAnAuthorityWithoutKeyButNotWithAWrongOne) {
  const std::string certificate = open()->active(facts, Credential::GaleraCa).public_part;
  const std::string path = directory / "secrets/galera_ca.1";
  ASSERT_TRUE(replace_file(path, certificate));
  EXPECT_FALSE(open()->active(facts, Credential::GaleraCa).can_sign);
  ASSERT_TRUE(replace_file(path, certificate + text("secrets/consul_ca.1")));
  ASSERT_FALSE(open());
  EXPECT_THAT(open().error().message, testing::StartsWith(path));
}

TEST_F(CredentialStoreTest, ReplacesTheOperatorsCertificateOnlyWhenNeeded) {
  std::set<std::string> seen{operator_certificate()};
  EXPECT_TRUE(is_private("operator/key.pem"));
  EXPECT_THAT(run({.argv = {"openssl", "verify", "-purpose", "sslclient", "-CAfile",
                            directory / "operator/ca.pem", directory / "operator/cert.pem"}})
                  ->out,
              testing::HasSubstr("OK"));
  const auto is_replaced = [&] { return seen.insert(operator_certificate()).second; };
  EXPECT_FALSE(is_replaced());
  now += std::chrono::days(600);
  EXPECT_TRUE(is_replaced());
  ASSERT_TRUE(remove_file(directory / "operator/key.pem"));
  EXPECT_TRUE(is_replaced());
  facts.apply({set_credential_state(Credential::EngineCa, {2, RotationPhase::Activate})});
  EXPECT_TRUE(is_replaced());
}

}  // namespace credential_store_test
}  // namespace skep::coordinator
