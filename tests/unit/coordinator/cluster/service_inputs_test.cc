#include "coordinator/cluster/service_inputs.h"

#include <gtest/gtest.h>

#include <cstdlib>

#include "common/files.h"
#include "common/reasons/commands.h"
#include "coordinator/providers/registry.h"
#include "coordinator/providers/softlayer/access.h"
#include "coordinator/providers/softlayer/credentials.h"
#include "coordinator/providers/ssh_keys.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator {
namespace service_inputs_test {

class ServiceInputsTest : public testing::Test {
 protected:
  void configure(const std::string& settings) {
    context.text =
        "cluster: vega\nprovider: softlayer\nnodes: [sw1]\nsoftlayer: {domain: example.com, "
        "datacenter: tor01, credentials: {environment: true}, " +
        settings + "}\n";
  }
  Result<void> copy() { return copy_provider_files(context, service / ".skep"); }
  SoftLayerConfig as_the_service_sees_it() {
    Config config = parse_config(context.file, context.text).config;
    resolve_paths(config, service.path());
    return softlayer_config(config);
  }

  test::TempDirectory home;
  test::TempDirectory service;
  ClusterContext context{.file = "skep.yaml", .state_dir = home / ".skep"};
};

TEST_F(ServiceInputsTest, CopiesBothHalvesOfTheKey) {
  configure("ssh_key: keys/id.pub");
  ASSERT_TRUE(replace_file(home / "keys/id.pub", "public"));
  EXPECT_FALSE(copy());
  ASSERT_TRUE(remove_file(home / "keys/id.pub"));
  ASSERT_TRUE(ensure_ssh_key(home / "keys/id", ""));
  ASSERT_TRUE(copy());

  const std::string key = as_the_service_sees_it().ssh_key;
  EXPECT_EQ(*read_file(key), *read_file(home / "keys/id.pub"));
  EXPECT_EQ(*read_file(softlayer::private_key_of(key)), *read_file(home / "keys/id"));
}

TEST_F(ServiceInputsTest, CopiesTheKeyOfTheJumpHostUnlessItNeedsAnAgent) {
  ASSERT_TRUE(ensure_ssh_key(home / "plain", ""));
  ASSERT_TRUE(run_ssh_keygen({"-q", "-t", "ed25519", "-N", "secret", "-f", home / "locked"}));
  const auto copy_with = [this](const std::string& key) {
    configure("cores: 2");
    context.text += "ssh: {jump_host: {address: bastion" + key + "}}\n";
    const auto copied = copy();
    return copied ? Reason::None : copied.error().reason;
  };
  for (const char* key : {"", ", key: plain.pub", ", key: locked"})
    EXPECT_EQ(copy_with(key), Reason::SshKeyMissing) << key;
  ASSERT_EQ(copy_with(", key: plain"), Reason::None);

  Config config = parse_config(context.file, context.text).config;
  resolve_paths(config, service.path());
  EXPECT_EQ(*read_file(config.jump_host->key), *read_file(home / "plain"));
}

TEST_F(ServiceInputsTest, UpdatesACopyAndKeepsItOnlyForTheSamePath) {
  configure("user_data: cloud.yaml");
  for (const char* text : {"old", "new"}) {
    ASSERT_TRUE(replace_file(home / "cloud.yaml", text));
    ASSERT_TRUE(copy());
  }
  ASSERT_TRUE(remove_file(home / "cloud.yaml"));
  ASSERT_TRUE(copy());
  EXPECT_EQ(*read_file(as_the_service_sees_it().user_data), "new");

  configure("user_data: other/cloud.yaml");
  EXPECT_FALSE(*read_file(as_the_service_sees_it().user_data));
}

TEST_F(ServiceInputsTest, UsesTheCredentialThatSystemdPasses) {
  configure("cores: 2");
  for (const bool iam : {false, true}) {
    const Secret text = softlayer::format_credentials({"apikey", Secret("'a=b'"), iam});
    ASSERT_TRUE(replace_file(service / "provider", text.reveal()));
    ::setenv("CREDENTIALS_DIRECTORY", service.path().c_str(), 1);
    const auto loaded = softlayer::load_credentials(as_the_service_sees_it().credentials);
    ::unsetenv("CREDENTIALS_DIRECTORY");

    ASSERT_TRUE(loaded);
    EXPECT_EQ(loaded->key.reveal(), "'a=b'");
    EXPECT_EQ(loaded->uses_iam, iam);
  }
}

}  // namespace service_inputs_test
}  // namespace skep::coordinator
