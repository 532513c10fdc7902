#include "coordinator/context/inputs/service_inputs.h"

#include <gtest/gtest.h>

#include <cstdlib>

#include "common/files.h"
#include "coordinator/providers/registry.h"
#include "coordinator/providers/softlayer/access.h"
#include "coordinator/providers/softlayer/credentials.h"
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
  ASSERT_TRUE(replace_file(home / "keys/id", "private"));
  ASSERT_TRUE(copy());

  const std::string key = as_the_service_sees_it().ssh_key;
  EXPECT_EQ(*read_file(key), "public");
  EXPECT_EQ(*read_file(softlayer::private_key_of(key)), "private");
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
