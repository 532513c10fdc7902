#include "coordinator/providers/registry.h"

#include <gtest/gtest.h>

#include "tests/support/temp_directory.h"

namespace skep::coordinator {
namespace registry_test {

TEST(Registry, ProvidersImplementWhatTheirCapabilitiesPromise) {
  const test::TempDirectory directory;
  for (const ProviderType* type : provider_types()) {
    SCOPED_TRACE(type->name());
    const Config config = parse_config("skep.yaml", starter_config(*type, "vega")).config;
    EXPECT_EQ(config.capabilities, type->capabilities());
    const auto provider = type->create({config, ClusterId{}, directory.path(), make_memory_ledger});
    ASSERT_TRUE(provider);
    EXPECT_EQ((*provider)->billing_account() != nullptr, config.capabilities.billed);
    EXPECT_EQ((*provider)->machine_control() != nullptr, config.capabilities.on_this_computer);
  }
}

TEST(Registry, RunsOnlyWellFormedDaemonCommands) {
  const test::TempDirectory directory;
  const auto run_daemon = [](const std::vector<std::string>& arguments) {
    return provider_type("local").run_daemon(arguments);
  };
  EXPECT_FALSE(run_daemon({}));
  EXPECT_FALSE(run_daemon({"local", "list"}));
  EXPECT_FALSE(run_daemon({"local-package-server", "/a", "10.0.0.1", "0"}));
  EXPECT_GT(run_daemon({"local-machine", directory / "machines/sw1"}), 0) << "it does not exist";
}

}  // namespace registry_test
}  // namespace skep::coordinator
