#include <gtest/gtest.h>

#include "common/files.h"
#include "coordinator/model/keyring.h"
#include "coordinator/state/client_credentials.h"
#include "coordinator/state/sealing.h"
#include "coordinator/state/state_saver.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator::saved_state_test {

RecoveryKey new_key() {
  return parse_recovery_key(generate_recovery_key().reveal()).value();
}

TEST(SealingTest, OnlyTheRightKeyOpensAnUnmodifiedState) {
  const RecoveryKey key = new_key();
  StateFile state{.cluster = "vega", .files = {{"secrets/gossip_key.1", "secret"}}};
  state.facts.apply({{fact::kClusterId, ClusterId("00ff")}});
  auto sealed = seal_state(state, key.sealing_key).value();
  EXPECT_EQ(open_sealed_state(sealed, key).value(), state);
  EXPECT_FALSE(open_sealed_state(sealed, new_key()));
  sealed.box[80] = sealed.box[80] == 'A' ? 'B' : 'A';
  EXPECT_FALSE(open_sealed_state(sealed, key));
  EXPECT_FALSE(open_sealed_state({}, key));
  EXPECT_FALSE(parse_recovery_key(generate_recovery_key().reveal().substr(0, 40)));
}

TEST(StateSaverTest, DeliversEachDurableChangeUntilItSucceeds) {
  const test::TempDirectory directory;
  ASSERT_TRUE(replace_file(directory.path() + kSealingKeyFile, new_key().sealing_key.reveal()));
  const auto ledger = make_memory_ledger();
  Config config;
  config.backup.enabled = true;
  config.nodes = {{.name = NodeId("sw1")}};
  const View view{.nodes = {{.name = NodeId("sw1"), .stage = protocol::Stage::Serving}}};
  const auto delivers = [&](const Result<void>& outcome) {
    bool called = false;
    StateSaver(config, directory.path(), *ledger, [&](const auto&...) {
      called = true;
      return outcome;
    }).finish(view, {});
    return called;
  };
  EXPECT_TRUE(delivers(Error{Code::Unavailable, "no route"}));
  EXPECT_TRUE(delivers({}));
  ASSERT_TRUE(ledger->put({{fact::kGeneration, 9U}}));
  EXPECT_FALSE(delivers({}));
  ASSERT_TRUE(ledger->put({{fact::kEpoch, 2U}}));
  EXPECT_TRUE(delivers({}));
}

TEST(ClientCredentialsTest, AreRenumberedAndNeverReplaceAnExistingAuthority) {
  StateFile lost{.files = {{"secrets/password.app.2", "current"}, {"secrets/client_ca.3", "old"}}};
  lost.facts.apply({{fact::kAppliedPassword.of("app"), std::string("id")},
                    {fact::kPasswordVersion.of("app"), 2U},
                    set_credential_state(Credential::ClientCa, {.version = 3})});
  const test::TempDirectory directory;
  const auto secret = [&](const char* name) { return *read_file(directory / "secrets/" + name); };
  EXPECT_FALSE(inherit_client_credentials(lost, directory.path(), {}).value().needs_rotation);
  EXPECT_EQ(secret("password.app.0"), "current");
  EXPECT_EQ(secret("client_ca.1"), "old");

  ASSERT_TRUE(replace_file(directory / "secrets/client_ca.1", "own"));
  EXPECT_TRUE(inherit_client_credentials(lost, directory.path(), {}).value().needs_rotation);
  EXPECT_EQ(secret("client_ca.1"), "own");
  EXPECT_EQ(secret("client_ca.2"), "old");
}

}  // namespace skep::coordinator::saved_state_test
