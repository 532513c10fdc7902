// Tests for the local provider's environment and machine records.

#include "coordinator/providers/local/record.h"

#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "common/files.h"
#include "common/json.h"
#include "common/reasons/providers.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator::local {
namespace record_test {

const EnvironmentRecord kEnvironment{.cluster = ClusterId("1a2b3c4d5e6f7081"),
                                     .state_directory = "/srv/vega/.skep",
                                     .machine_kind = "container",
                                     .subnet = "10.77.3.0/24",
                                     .package_server_port = 21000,
                                     .backup_server_port = 21001,
                                     .multicast_port = 21002,
                                     .host_numbers = {{NodeId("sw1"), 11}, {NodeId("sw2"), 12}}};

const MachineRecord kMachine{.node = NodeId("sw1"),
                             .base_image = "/cache/node/rootfs-a0",
                             .host_key = "ssh-ed25519 AAAA",
                             .loop_device = "/dev/loop3",
                             .ssh_port = 22};

TEST(LocalRecord, RoundTrips) {
  const auto environment = decode_environment(encode_environment(kEnvironment));
  const auto machine = decode_machine(encode_machine(kMachine));

  ASSERT_TRUE(environment && machine);
  EXPECT_EQ(*environment, kEnvironment);
  EXPECT_EQ(*machine, kMachine);
}

TEST(LocalRecord, RejectsMissingOrMistypedValues) {
  const auto with = [](const char* key, const Json& value) {
    Json record = *parse_json(encode_environment(kEnvironment));
    record[key] = value;
    return dump_json(record);
  };
  for (const std::string& text : std::vector<std::string>{
           "", "[]", "{}", with("cluster", 7), with("package_server_port", 70000),
           with("host_numbers", {{"sw1", "eleven"}}), with("host_numbers", {{"sw1", 70000}}),
           with("host_numbers", Json::array({11}))}) {
    const auto environment = decode_environment(text);
    ASSERT_FALSE(environment) << text;
    EXPECT_EQ(environment.error().code, Code::Corrupt);
  }
  EXPECT_EQ(decode_machine(R"({"format_version": 2, "node": "sw1"})").error().code, Code::Corrupt);
}

TEST(LocalRecord, RefusesCopiedStateDirectory) {
  const test::TempDirectory temp;
  const StatePaths first{temp / "first"};
  const StatePaths copy{temp / "copy"};
  EnvironmentRecord environment = kEnvironment;
  environment.state_directory = first.state;
  ASSERT_TRUE(save_environment(first, environment));
  ASSERT_TRUE(save_environment(copy, environment));

  EXPECT_TRUE(load_environment(first));
  const auto refused = load_environment(copy);
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, Code::Refused);
  EXPECT_THAT(refused.error().message, testing::HasSubstr("is a copy of " + first.state));
}

TEST(LocalRecord, RefusesOtherFormatVersions) {
  for (const char* text : {R"({"node": "sw1", "base": "b", "host_key": "k", "loop": "",
                               "ssh_port": 22})",
                           R"({"format_version": 3})"}) {
    const auto machine = decode_machine(text);
    ASSERT_FALSE(machine) << text;
    EXPECT_EQ(machine.error().reason, Reason::LocalFormatUnsupported);
  }
}

TEST(LocalRecord, DoesNotMistakeAVersion1DirectoryForAnEmptyOne) {
  const test::TempDirectory temp;
  const StatePaths directory{temp / "state"};
  ASSERT_TRUE(replace_file(directory.local() + "/ground.json", R"({"cluster": "a"})"));
  const auto loaded = load_environment(directory);
  ASSERT_FALSE(loaded);
  EXPECT_EQ(loaded.error().reason, Reason::LocalFormatUnsupported);
  EXPECT_THAT(loaded.error().message, testing::HasSubstr("Skep 0.1"));
}

TEST(LocalRecord, RejectsTruncatedRecord) {
  const std::string complete = encode_environment(kEnvironment);
  for (std::size_t size = 0; size + 2 < complete.size(); ++size) {
    EXPECT_FALSE(decode_environment(complete.substr(0, size))) << size;
  }
}

}  // namespace record_test
}  // namespace skep::coordinator::local
