#include "agent/uninstall/uninstall.h"

#include "agent/reconcilers/host/identity/reconciler.h"
#include "agent/reconcilers/host/packages/reconciler.h"
#include "agent/reconcilers/host/packages/software.h"
#include "agent/reconcilers/host/resolv/reconciler.h"
#include "agent/reconcilers/host/users/reconciler.h"
#include "agent/reconcilers/storage/filesystem/reconciler.h"
#include "agent/reconcilers/storage/mount/reconciler.h"
#include "agent/reconcilers/storage/partition/reconciler.h"
#include "agent/uninstall/steps.h"
#include "common/reasons/agent.h"
#include "common/reasons/storage.h"
#include "protocol/encoding/codec.h"
#include "protocol/encoding/state_file.h"
#include "tests/support/host_fixture.h"

namespace skep::agent::uninstall {
namespace uninstall_test {

using testing::ElementsAre;

constexpr const char* kRows = "/opt/mysql/data/ibdata1";
constexpr const char* kOriginalHosts = "127.0.0.1 localhost\n10.0.0.2  sw2 backup  # ours\n";

class UninstallTest : public support::HostFixture {
 protected:
  UninstallTest() {
    context.spec.disk.layout = protocol::Layout::Plain;
    options.cluster = context.spec.cluster;
    options.facts = context.host;
    options.registry = [](const Context& teardown) {
      Reconcilers all;
      all.push_back(std::make_unique<resolv::ResolvReconciler>(teardown));
      all.push_back(std::make_unique<packages::SoftwareReconciler>(teardown));
      return all;
    };
    reset_host();
  }

  void reset_host() {
    host = std::make_unique<fakes::FakeHost>();
    disk = &host->disks.add("/dev/vdb", gib(8), "SK-0001");
    host->files.put("/etc/hosts", kOriginalHosts);
    host->more_tools = [this](const RunTool& tool) -> std::optional<EffectResult> {
      const std::string& path = tool.argv.back();
      if (tool.argv[0] == "ls") return ToolResult{.status = host->files.is_directory(path) ? 0 : 2};
      if (tool.argv[0] == "umount") {
        host->files.unmount(path);
      } else if (tool.argv[0] == "fallocate") {
        disk->content = {.size = disk->content.size};
      } else if (tool.argv[0] == "rm" || tool.argv[0] == "rmdir") {
        host->files.remove(path);
        host->files.remove_tree(path, /*interrupted=*/false);
      } else {
        return std::nullopt;
      }
      return ToolResult{};
    };
  }

  /// The connection fails after `changes_left` changes.
  Host connect() {
    return Host({.execute = [this](const Effect& effect) -> EffectResult {
                   if (changes_left < 0) return Error{Code::Unavailable, "interrupted"};
                   return host->execute(effect);
                 },
                 .sleep = [](Duration) {},
                 .report = [this](const std::string&) { --changes_left; }});
  }

  Result<void> bring_up() {
    Host connection = connect();
    record_baseline(connection);
    host->files.put("/opt/skep/bin/skep-agent", "ELF");
    host->files.put(protocol::kStatePath,
                    protocol::encode_state({.cluster = context.spec.cluster, .term = 2}));
    host->files.put(protocol::kSpecPath, protocol::encode(context.spec));
    return converge_all<identity::IdentityReconciler, users::UsersReconciler,
                        packages::PackagesReconciler, partition::PartitionReconciler,
                        filesystem::FilesystemReconciler, mount::MountReconciler,
                        resolv::ResolvReconciler>();
  }

  Result<protocol::UninstallReport> uninstall(bool wipe_data = false) {
    Host connection = connect();
    options.wipe_data = wipe_data;
    return uninstall_host(connection, options);
  }

  ReasonCode refusal_of_wipe() {
    const auto result = uninstall(/*wipe_data=*/true);
    EXPECT_FALSE(disk->content.signatures.empty());
    return result ? Reason::None : result.error().reason;
  }

  std::string snapshot() const {
    std::string text =
        host->running_name + host->packages.durable_state() + host->files.mountinfo();
    for (const char* path : {"/etc/hosts", "/etc/hostname", "/etc/fstab", "/etc/resolv.conf",
                             "/etc/passwd", "/etc/group", "/opt/skep/bin/skep-agent"}) {
      text += host->files.text(path).value_or("none\n");
    }
    return text;
  }

  Options options{.term = 2};
  fakes::FakeDisk* disk = nullptr;
  int changes_left = 1000;
};

TEST_F(UninstallTest, RestoresTheHostAndKeepsTheDataForALaterBringUp) {
  const std::string before = snapshot();
  ASSERT_EQ(error_text(bring_up()), "");
  host->files.put(kRows, "rows");

  const auto report = uninstall();

  ASSERT_EQ(error_text(report), "");
  EXPECT_EQ(report->mount_command, "mount -o ro /dev/vdb /mnt");
  EXPECT_EQ(snapshot(), before);
  EXPECT_THAT(*host->files.list("/var/lib/skep"), ElementsAre("disk-claim.json", "state.json"));
  ASSERT_EQ(error_text(bring_up()), "");
  EXPECT_EQ(host->files.text(kRows), "rows");
}

TEST_F(UninstallTest, CanBeRepeatedAfterAnyInterruption) {
  const std::string before = snapshot();
  for (int changes = 0, finished = 0; finished == 0; ++changes) {
    SCOPED_TRACE(changes);
    reset_host();
    ASSERT_TRUE(bring_up());
    changes_left = changes;
    if (uninstall(/*wipe_data=*/true)) ++finished;
    changes_left = 1000;
    ASSERT_EQ(error_text(uninstall(/*wipe_data=*/true)), "");
    ASSERT_EQ(snapshot(), before);
    ASSERT_TRUE(disk->content.signatures.empty());
    ASSERT_FALSE(host->files.list("/var/lib/skep"));
  }
}

TEST_F(UninstallTest, ErasesKeptDataOnlyIfTheDiskIsUnusedAndStillOurs) {
  ASSERT_TRUE(bring_up());
  ASSERT_TRUE(uninstall());
  disk->in_use = true;
  EXPECT_EQ(refusal_of_wipe(), Reason::DeviceInUse);
  disk->in_use = false;
  const auto ours = disk->content.signatures;
  disk->content.signatures = {{.type = "ext4"}};
  EXPECT_EQ(refusal_of_wipe(), Reason::DeviceNotEmpty);
  disk->content.signatures = ours;
  EXPECT_EQ(uninstall(/*wipe_data=*/true).value().erased_disk, "/dev/vdb");
}

TEST_F(UninstallTest, RefusesAnotherClusterAndAnOldCoordinator) {
  ASSERT_TRUE(bring_up());
  const std::string before = host->state();
  options.term = 1;
  EXPECT_EQ(refusal_of_wipe(), Reason::StaleTerm);
  options.cluster = ClusterId("1111111111111111");
  EXPECT_EQ(refusal_of_wipe(), Reason::WrongCluster);
  EXPECT_EQ(host->state(), before);
}

TEST_F(UninstallTest, LeavesTheHostsOwnDockerAfterARefusedBringUp) {
  host->files.mount({"/var/lib/docker", "/", "ext4", "/dev/vda2", "own"});
  host->packages.install("docker.io");
  host->files.put("/sys/class/net/docker0/mtu", "1500\n");
  const std::string before = snapshot();
  ASSERT_FALSE(bring_up());

  ASSERT_EQ(error_text(uninstall(/*wipe_data=*/true)), "");

  EXPECT_EQ(snapshot(), before);
  EXPECT_EQ(host->units["docker.service"].active, "active");
  EXPECT_TRUE(host->files.is_directory("/var/lib/docker/image"));
}

TEST_F(UninstallTest, KeepsLaterEditsAndTheLedgerOfACoordinator) {
  ASSERT_TRUE(bring_up());
  host->files.put("/etc/hosts", *host->files.text("/etc/hosts") + "10.0.0.9 mail\n");
  host->files.put("/var/lib/skep/vega/.skep/ledger.db", "ledger");

  ASSERT_EQ(error_text(uninstall(/*wipe_data=*/true)), "");

  EXPECT_EQ(host->files.text("/etc/hosts"), std::string(kOriginalHosts) + "10.0.0.9 mail\n");
  EXPECT_EQ(host->files.text("/var/lib/skep/vega/.skep/ledger.db"), "ledger");
}

TEST(DockerRuleRemovalTest, RemovesOnlyDockersRules) {
  const std::string saved = R"(*filter
:FORWARD DROP [0:0]
:DOCKER-USER - [0:0]
-A INPUT -p tcp -m tcp --dport 22 -m comment --comment DOCKER -j ACCEPT
-A FORWARD -j DOCKER-USER
-A FORWARD ! -o docker0 -j ACCEPT
-A DOCKER-USER -j RETURN
COMMIT
*nat
-A POSTROUTING -o eth0 -j MASQUERADE
COMMIT
)";
  EXPECT_EQ(docker_rule_removal(saved, /*restore_forward_policy=*/true), R"(*filter
-D FORWARD -j DOCKER-USER
-D FORWARD ! -o docker0 -j ACCEPT
-D DOCKER-USER -j RETURN
-P FORWARD ACCEPT
-X DOCKER-USER
COMMIT
)");
  EXPECT_EQ(docker_rule_removal("*filter\n:FORWARD DROP [0:0]\nCOMMIT\n", true), "");
}

}  // namespace uninstall_test
}  // namespace skep::agent::uninstall
