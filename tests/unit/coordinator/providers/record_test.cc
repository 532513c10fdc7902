// What is remembered of ground and machines reads back as it was written.

#include "coordinator/providers/local/record.h"

#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "common/files.h"
#include "common/json.h"
#include "common/reason.h"
#include "tests/support/temp_folder.h"

namespace skep::coordinator::local {
namespace record_test {

const GroundRecord kGround{.cluster = ClusterId("1a2b3c4d5e6f7081"),
                           .home = "/srv/vega/.skep",
                           .kind = "container",
                           .subnet = "10.77.3.0/24",
                           .depot_port = 21000,
                           .registry_port = 21001,
                           .group_port = 21002,
                           .hosts = {{NodeId("sw1"), 11}, {NodeId("sw2"), 12}}};

const MachineRecord kMachine{.node = NodeId("sw1"),
                             .base = "/cache/node/rootfs-a0",
                             .host_key = "ssh-ed25519 AAAA",
                             .loop = "/dev/loop3",
                             .ssh_port = 22};

TEST(Record, ReadsBackAsItWasWritten) {
  const auto ground = read_ground(write_ground(kGround));
  const auto machine = read_machine(write_machine(kMachine));

  ASSERT_TRUE(ground && machine);
  EXPECT_EQ(*ground, kGround);
  EXPECT_EQ(*machine, kMachine);
}

TEST(Record, IsCorruptWhenAnythingIsMissingOrOfAnotherKind) {
  const auto with = [](const char* key, const Json& value) {
    Json record = *parse_json(write_ground(kGround));
    record[key] = value;
    return dump_json(record);
  };
  for (const std::string& text : std::vector<std::string>{
           "", "[]", "{}", with("cluster", 7), with("package_server_port", 70000),
           with("host_numbers", {{"sw1", "eleven"}}), with("host_numbers", {{"sw1", 70000}}),
           with("host_numbers", Json::array({11}))}) {
    const auto ground = read_ground(text);
    ASSERT_FALSE(ground) << text;
    EXPECT_EQ(ground.error().code, Code::Corrupt);
  }
  EXPECT_EQ(read_machine(R"({"format_version": 2, "node": "sw1"})").error().code, Code::Corrupt);
}

TEST(Record, OfAFolderThatWasCopiedIsRefused) {
  const test::TempFolder place;
  const Folder first{place / "first"};
  const Folder copy{place / "copy"};
  GroundRecord ground = kGround;
  ground.home = first.state;
  ASSERT_TRUE(save_ground(first, ground));
  ASSERT_TRUE(save_ground(copy, ground));

  EXPECT_TRUE(load_ground(first));
  const auto refused = load_ground(copy);
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, Code::Refused);
  EXPECT_THAT(refused.error().message,
              testing::HasSubstr("is a copy: its machines stand in " + first.state));
}

TEST(Record, RefusesOtherFormatVersions) {
  for (const char* text : {R"({"node": "sw1", "base": "b", "host_key": "k", "loop": "",
                               "ssh_port": 22})",
                           R"({"format_version": 3})"}) {
    const auto machine = read_machine(text);
    ASSERT_FALSE(machine) << text;
    EXPECT_EQ(machine.error().reason, Reason::LocalFormatUnsupported);
  }
}

TEST(Record, DoesNotMistakeAVersion1DirectoryForAnEmptyOne) {
  const test::TempFolder temp;
  const Folder folder{temp / "state"};
  ASSERT_TRUE(replace_file(folder.local() + "/ground.json", R"({"cluster": "a"})"));
  const auto loaded = load_ground(folder);
  ASSERT_FALSE(loaded);
  EXPECT_EQ(loaded.error().reason, Reason::LocalFormatUnsupported);
  EXPECT_THAT(loaded.error().message, testing::HasSubstr("Skep 0.1"));
}

TEST(Record, CutAnywhereIsCorruptAndNotSomethingElse) {
  const std::string whole = write_ground(kGround);
  for (std::size_t size = 0; size + 2 < whole.size(); ++size) {
    EXPECT_FALSE(read_ground(whole.substr(0, size))) << size;
  }
}

}  // namespace record_test
}  // namespace skep::coordinator::local
