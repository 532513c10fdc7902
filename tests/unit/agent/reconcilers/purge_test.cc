#include "agent/reconcilers/host/packages/purge.h"

#include "agent/reconcilers/host/packages/reconciler.h"
#include "common/reasons/docker.h"
#include "common/strings.h"
#include "tests/support/host_fixture.h"

namespace skep::agent::packages {
namespace purge_test {

using testing::AllOf;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Key;
using testing::Not;

/// Replaces the Docker reconciler, whose teardown has either finished or not.
class FakeDockerTeardown : public Reconciler {
 public:
  explicit FakeDockerTeardown(bool finished) : finished_(finished) {}
  std::string_view name() const override { return "engine"; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  std::vector<Effect> probes() const override { return {}; }
  Result<Decision> decide(std::span<const EffectResult> /*results*/) const override {
    if (finished_) return Satisfied{};
    return Wait{.reason = Reason::AwaitingDocker, .message = "waiting for Docker to stop"};
  }

 private:
  bool finished_;
};

class PurgeTest : public support::HostFixture {
 protected:
  PurgeTest() { context.spec.purge = true; }

  std::unique_ptr<Reconciler> purge_reconciler(bool docker_torn_down = true) const {
    return std::make_unique<PurgeReconciler>(std::make_unique<FakeDockerTeardown>(docker_torn_down),
                                             context);
  }

  /// Runs one pass and returns its changes.
  std::vector<std::string> purge(bool docker_torn_down = true) {
    const std::size_t before = host->changes().size();
    const auto outcome = support::run_pass(*purge_reconciler(docker_torn_down), *host);
    EXPECT_TRUE(outcome) << error_text(outcome);
    return {host->changes().begin() + static_cast<std::ptrdiff_t>(before), host->changes().end()};
  }
};

TEST_F(PurgeTest, RemovesRecordedPackagesExceptStorageTools) {
  ASSERT_TRUE(run<PackagesReconciler>());

  EXPECT_THAT(purge(), ElementsAre(HasSubstr("dpkg --remove "),
                                   "remove /etc/systemd/system/docker.service.d/10-skep.conf",
                                   "write /var/lib/skep/undo/packages"));

  EXPECT_THAT(host->packages.states, AllOf(Contains(Key("lvm2")), Contains(Key("btrfs-progs"))));
  for (const char* name : {"docker.io", "iptables", "containerd", "runc"})
    EXPECT_FALSE(host->packages.states.contains(name)) << name;
  EXPECT_THAT(split_lines(*host->files.text(kInstallRecordPath)),
              testing::UnorderedElementsAre("lvm2", "fdisk", "btrfs-progs"));
  EXPECT_THAT(purge(), IsEmpty());
}

TEST_F(PurgeTest, KeepsPreinstalledPackages) {
  host->packages.install("docker.io");
  ASSERT_TRUE(run<PackagesReconciler>());
  EXPECT_THAT(purge(), Contains(HasSubstr(" iptables")));
  for (const char* name : {"docker.io", "containerd", "runc"})
    EXPECT_TRUE(host->packages.states.contains(name)) << name;
}

TEST_F(PurgeTest, RemovesNothingWithoutARecord) {
  ASSERT_TRUE(run<PackagesReconciler>());
  host->files.remove(kInstallRecordPath);
  EXPECT_THAT(purge(), IsEmpty());
}

TEST_F(PurgeTest, KeepsDependenciesOfOtherPackages) {
  ASSERT_TRUE(run<PackagesReconciler>());
  host->packages.install("docker-compose");
  EXPECT_THAT(purge(), Not(Contains(HasSubstr("docker.io"))));
  // docker.io has been dropped from the record, so a later purge keeps it too.
  host->packages.states.erase("docker-compose");
  EXPECT_THAT(purge(), IsEmpty());
}

// A leftover drop-in would prevent a Docker that is installed later from starting.
TEST_F(PurgeTest, CleansUpAfterAFailedInstallation) {
  host->files.put(kInitramfsPath, "update_initramfs=yes\n");
  host->packages.install_error = "E: Failed to fetch: connection refused\n";
  ASSERT_FALSE(run<PackagesReconciler>());
  purge();
  EXPECT_EQ(host->files.text(kInitramfsPath), "update_initramfs=yes\n");
  EXPECT_FALSE(host->files.text(kDropInPath));
}

// Without an initramfs, a kernel that is installed later would not boot.
TEST_F(PurgeTest, ResumesInitramfsUpdatesWithoutPurge) {
  context.spec.purge = false;
  host->files.put(kInitramfsPath, "update_initramfs=yes\n");
  host->packages.install_error = "E: Failed to fetch: connection refused\n";
  ASSERT_FALSE(run<PackagesReconciler>());
  EXPECT_THAT(purge(), ElementsAre(std::string("write ") + kInitramfsPath));
  EXPECT_EQ(host->files.text(kInitramfsPath), "update_initramfs=yes\n");
}

TEST_F(PurgeTest, RemovesNothingBeforeDockerIsTornDown) {
  ASSERT_TRUE(run<PackagesReconciler>());
  EXPECT_THAT(purge(/*docker_torn_down=*/false), IsEmpty());
}

TEST_F(PurgeTest, ReportsAHungPackageManager) {
  ASSERT_TRUE(run<PackagesReconciler>());
  host->hang("dpkg");
  EXPECT_THAT(error_text(support::run_pass(*purge_reconciler(), *host)),
              testing::MatchesRegex("check whether .+ can be removed: dpkg timed out"));
}

TEST_F(PurgeTest, UsesRpmOnEl) {
  context.host.os_id = "rocky";
  context.host.os_version = "9.4";
  context.spec.disk.file_system = protocol::FileSystem::Xfs;
  host->packages.rpm = true;
  host->packages.states.clear();
  ASSERT_TRUE(run<PackagesReconciler>());
  EXPECT_THAT(purge(), Contains(AllOf(HasSubstr("rpm --erase "), HasSubstr(" docker-ce"),
                                      HasSubstr(" containerd.io"), Not(HasSubstr("xfsprogs")))));
}

TEST_F(PurgeTest, KeepsTheRecordIfTheRpmDatabaseIsCorrupt) {
  context.host.os_id = "rocky";
  context.host.os_version = "8.9";
  context.spec.disk.file_system = protocol::FileSystem::Xfs;
  host->packages.rpm = true;
  host->packages.states.clear();
  ASSERT_TRUE(run<PackagesReconciler>());
  const auto record = host->files.text(kInstallRecordPath);
  host->packages.unreadable = true;
  EXPECT_THAT(error_text(support::run_pass(*purge_reconciler(), *host)),
              HasSubstr("rpm cannot open its database"));
  EXPECT_EQ(host->files.text(kInstallRecordPath), record);
}

TEST_F(PurgeTest, SkipsModulesInstalledForSeveralKernels) {
  context.host.os_id = "rocky";
  context.host.os_version = "9.4";
  context.spec.disk.file_system = protocol::FileSystem::Xfs;
  host->packages.rpm = true;
  host->packages.states.clear();
  ASSERT_TRUE(run<PackagesReconciler>());
  host->packages.install("kernel-modules-extra");
  host->files.put(kInstallRecordPath, "kernel-modules-extra\ndocker-ce\n");
  host->packages.multiple_versions = {"kernel-modules-extra"};
  EXPECT_THAT(purge(), AllOf(Contains("rpm --erase docker-ce"),
                             Not(Contains(HasSubstr("kernel-modules-extra")))));
}

TEST_F(PurgeTest, ConvergesAfterAnyPowerCut) {
  support::Reconcilers reconcilers;
  reconcilers.push_back(purge_reconciler());
  const auto with_packages = [this] {
    auto installed = support::bare_host();
    EXPECT_TRUE(support::run_pass(PackagesReconciler(context), *installed));
    return installed;
  };
  EXPECT_GT(support::cut_at_every_effect<fakes::FakeHost>(
                with_packages, reconcilers, [](fakes::FakeHost& entry) { return entry.state(); }),
            20);
}

}  // namespace purge_test
}  // namespace skep::agent::packages
