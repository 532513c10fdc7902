#include <gmock/gmock.h>

#include "agent/reconcilers/erasure/reconciler.h"
#include "agent/reconcilers/erasure/scope.h"
#include "agent/reconcilers/erasure/shutdown.h"
#include "common/reasons/docker.h"
#include "tests/fakes/fake_host.h"
#include "tests/support/power_cuts.h"

namespace skep::agent {
namespace erasure_test {

using testing::ElementsAre;
using testing::IsEmpty;

constexpr const char* kRows = "/opt/mysql/data/ibdata1";
constexpr const char* kVolume = "/var/lib/docker/volumes/cache/_data/file";
constexpr const char* kRaft = "/var/lib/skep/consul/raft/raft.db";
constexpr const char* kRecord = "/var/lib/skep/swarm";

/// A host whose Docker runs but does not respond.
struct Node : fakes::FakeHost {
  Node() {
    mount_volumes();
    for (const char* path : {kRows, kVolume, kRaft, kRecord, "/var/lib/docker/swarm/state.json"})
      files.put(path, "contents");
    units["docker.service"] = units["docker.socket"] = {"loaded", "active"};
  }
  void mount_volumes() {
    files.mount({"/var/lib/docker", "/docker", "btrfs", "/dev/vdb", "disk"});
    files.mount({"/opt/mysql", "/mysql", "btrfs", "/dev/vdb", "disk"});
  }
  void power_cut() {
    FakeHost::power_cut();
    mount_volumes();
  }
};

support::Reconcilers erase_as(std::uint64_t number) {
  support::Reconcilers reconcilers;
  reconcilers.push_back(std::make_unique<erasure::ErasureReconciler>(
      Context{.spec = {.down = true, .rebuild = number}}, std::vector<std::string>{kRecord}));
  return reconcilers;
}

TEST(ErasureTest, ErasesDockerAndConsulButNotTheDatabase) {
  Node node;
  ASSERT_TRUE(support::converge(erase_as(7), node));
  EXPECT_EQ(node.units["docker.service"].active, "inactive");
  EXPECT_THAT(*node.files.list("/var/lib/docker"), IsEmpty());
  EXPECT_THAT(*node.files.list("/var/lib/skep"), ElementsAre("erased"));
  EXPECT_TRUE(node.files.text(kRows));
}

TEST(ErasureTest, HappensOnceForEachNumber) {
  Node node;
  ASSERT_TRUE(support::converge(erase_as(7), node));
  node.files.put(kVolume, "new");
  for (const std::uint64_t number : {7U, 6U, 8U}) {
    ASSERT_TRUE(support::converge(erase_as(number), node));
    EXPECT_EQ(node.files.text(kVolume).has_value(), number != 8);
  }
}

TEST(ErasureTest, SurvivesAPowerCutAtEveryEffect) {
  support::cut_at_every_effect<Node>([] { return std::make_unique<Node>(); }, erase_as(7),
                                     [](Node& node) { return node.durable_state(); });
}

TEST(ErasureTest, UnmountsAVolumeInsteadOfEmptyingIt) {
  Node node;
  node.files.mount({"/var/lib/docker/volumes", "/mysql", "btrfs", "/dev/vdb", "disk"});
  ASSERT_TRUE(support::converge(erase_as(7), node));
  EXPECT_TRUE(node.files.text(kRows));
}

TEST(ErasureTest, KeepsDatabaseFilesOnDockersVolume) {
  Node node;
  node.files.put("/var/lib/docker/linked/shop/orders.ibd", "rows");
  node.files.link("/opt/mysql/data/shop", "/var/lib/docker/linked/shop");
  node.files.put("/var/lib/docker/moved/copy/ibdata1", "rows");
  ASSERT_TRUE(support::converge(erase_as(7), node));
  EXPECT_THAT(*node.files.list("/var/lib/docker"), ElementsAre("linked", "moved"));
}

TEST(ErasureTest, SeesThroughABindMount) {
  const std::vector<EffectResult> results{
      FileContents{"1 0 8:1 / / rw - ext4 /dev/vda1 rw\n"
                   "2 1 8:16 /docker /var/lib/docker rw - xfs /dev/vdb rw\n"
                   "3 1 8:16 /mysql /opt/mysql rw - xfs /dev/vdb rw\n"
                   "4 3 8:16 /docker/big/db /opt/mysql/data rw - xfs /dev/vdb rw\n"},
      DirectoryListing{std::vector<std::string>{"big", "bigger"}}, ToolResult{}, ToolResult{}};
  const auto scope = erasure::read_scope(results, {});
  ASSERT_TRUE(scope);
  EXPECT_THAT(scope->docker, ElementsAre("/var/lib/docker/bigger"));
}

TEST(ErasureTest, RefusesAnOverlapThatItCannotAvoid) {
  for (const char* target : {"/var/lib/docker", "/var/lib/skep/consul/db"}) {
    Node node;
    node.files.link("/opt/mysql/data", target);
    const auto erased = support::converge(erase_as(7), node);
    ASSERT_FALSE(erased);
    EXPECT_EQ(erased.error().reason, Reason::ErasureUnsafe);
    EXPECT_TRUE(node.files.text(kVolume) && node.files.text(kRaft));
  }
}

TEST(ErasureTest, WaitsForAMemberThatHasOutlivedDocker) {
  Node node;
  node.units["containerd.service"] = {"loaded", "active"};
  node.files.put(std::string(erasure::kTasksPath) + "/c0ffee/config.json",
                 R"({"mounts":[{"source":"/opt/skep/share/skep-db-start"}]})");
  std::string tasks = "c0ffee 812 RUNNING\n";
  std::vector<std::string> commands;
  node.more_tools = [&](const RunTool& tool) -> std::optional<EffectResult> {
    if (tool.argv[0] != "ctr") return std::nullopt;
    if (tool.argv[4] != "list") commands.push_back(tool.argv[4]);
    if (tool.argv[4] == "delete") tasks.clear();
    return ToolResult{.out = "TASK PID STATUS\n" + tasks};
  };
  EXPECT_FALSE(support::converge(erase_as(7), node));
  EXPECT_THAT(commands, ElementsAre("kill"));
  EXPECT_TRUE(node.files.text(kVolume));

  tasks = "c0ffee 812 STOPPED\n";
  EXPECT_TRUE(support::converge(erase_as(7), node));
  EXPECT_FALSE(node.files.text(kVolume));
}

}  // namespace erasure_test
}  // namespace skep::agent
