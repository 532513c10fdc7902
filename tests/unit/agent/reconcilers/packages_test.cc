#include "agent/reconcilers/host/packages/preview.h"
#include "agent/reconcilers/host/packages/reconciler.h"
#include "agent/reconcilers/host/packages/repository.h"
#include "common/reasons/host.h"
#include "tests/support/host_fixture.h"
#include "tests/support/pass_outcome.h"

namespace skep::agent::packages {
namespace packages_test {

using support::check_power_cuts;
using support::FailsWith;
using support::RefusesWith;
using testing::AllOf;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

constexpr const char* kOptions =
    "--quiet --assume-yes -o DPkg::Lock::Timeout=10 -o Acquire::Retries=3 -o Dpkg::Use-Pty=0 "
    "-o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold ";

class PackagesTest : public support::HostFixture {
 protected:
  std::string config() { return *host->files.text("/etc/dnf/dnf.conf"); }

  void use_rpm() {
    context.host.os_id = "rocky";
    context.host.os_version = "9.4";
    context.spec.disk.file_system = protocol::FileSystem::Xfs;
    host->packages.rpm = true;
    host->packages.states.clear();
    host->files.put("/etc/dnf/dnf.conf", "[main]\ngpgcheck=1\n");
  }
};

TEST_F(PackagesTest, InstallsMissingPackagesAndHoldsDocker) {
  ASSERT_TRUE(run<PackagesReconciler>());
  EXPECT_THAT(
      host->changes(),
      ElementsAre("apt-get " + std::string(kOptions) +
                      "-o APT::Update::Error-Mode=any -o "
                      "APT::Update::Post-Invoke-Success::=touch /var/lib/skep/package-list update",
                  "write /var/lib/skep/undo/packages", "write /run/skep/package-transaction",
                  "write /etc/systemd/system/docker.service.d/10-skep.conf",
                  "apt-get " + std::string(kOptions) +
                      "--no-install-recommends --no-remove --allow-change-held-packages install "
                      "docker.io iptables lvm2 fdisk btrfs-progs",
                  "remove /run/skep/package-transaction", "write /var/lib/skep/undo/package-holds",
                  "apt-mark hold docker.io containerd runc",
                  "modprobe --all overlay bridge br_netfilter veth vxlan xt_addrtype dm_mod",
                  "write /etc/modules-load.d/skep.conf"));
}

TEST_F(PackagesTest, PreventsDockerFromStartingWithoutItsVolume) {
  ASSERT_TRUE(run<PackagesReconciler>());
  EXPECT_EQ(host->units["docker.service"].active, "inactive");
  EXPECT_FALSE(host->files.is_directory("/var/lib/docker/image"));
}

TEST_F(PackagesTest, IsIdempotent) {
  ASSERT_TRUE(run<PackagesReconciler>());
  const auto before = host->changes();
  host->files.remove(kListStampPath);
  host->files.remove(kDropInPath);
  ASSERT_TRUE(run<PackagesReconciler>());
  EXPECT_EQ(host->changes(), before);
}

TEST_F(PackagesTest, InstallsOnlyWhatTheLayoutNeeds) {
  context.host.device_mapper = false;
  context.spec.disk.file_system = protocol::FileSystem::Xfs;
  ASSERT_TRUE(run<PackagesReconciler>());
  EXPECT_THAT(host->changes()[4], HasSubstr("install docker.io iptables xfsprogs"));
}

TEST_F(PackagesTest, InstallsExtraPackagesInTheSameTransaction) {
  context.spec.packages.extra = {"lvm2", "htop"};
  ASSERT_TRUE(run<PackagesReconciler>());
  EXPECT_THAT(host->changes()[4], HasSubstr("lvm2 fdisk btrfs-progs htop"));
}

TEST_F(PackagesTest, WaitsForClevisOnlyIfTheDiskHasNoKeyFile) {
  context.spec.disk.encryption.mode = protocol::Encryption::SystemDisk;
  ASSERT_TRUE(run<PackagesReconciler>());
  context.spec.disk.encryption.mode = protocol::Encryption::Tang;
  Claim claim{.encrypted = true, .keys = {{9, DiskKey::Kind::File}}};
  host->files.put(kClaimPath, encode_claim(claim));
  ASSERT_TRUE(run<PackagesReconciler>());
  EXPECT_FALSE(host->packages.states.contains("clevis-luks"));
  claim.keys.clear();
  host->files.put(kClaimPath, encode_claim(claim));
  ASSERT_TRUE(run<PackagesReconciler>());
  EXPECT_TRUE(host->packages.states.contains("clevis-luks"));
}

TEST_F(PackagesTest, NoticesAPackageWithoutItsProgram) {
  host->packages.states["lvm2"] = "ii ";
  EXPECT_THAT(support::outcome_of(run<PackagesReconciler>()), FailsWith(Reason::ProgramMissing));
}

TEST_F(PackagesTest, RecordsOnlyNewPackages) {
  host->packages.install("lvm2");
  host->packages.states["runc"] = "iF ";
  ASSERT_TRUE(run<PackagesReconciler>());
  EXPECT_EQ(host->files.text(kInstallRecordPath),
            "docker.io\niptables\nfdisk\nbtrfs-progs\ncontainerd\n");
}

TEST_F(PackagesTest, SuspendsAndResumesInitramfsUpdates) {
  const std::string before = "# comment\nupdate_initramfs=yes\nbackup_initramfs=no\n";
  host->files.put(kInitramfsPath, before);
  ASSERT_TRUE(run<PackagesReconciler>());
  EXPECT_EQ(host->packages.initramfs_updates, 0);
  EXPECT_EQ(host->files.text(kInitramfsPath), before);
}

TEST_F(PackagesTest, RepairsAnInterruptedInstallation) {
  host->packages.states["containerd"] = "iF ";
  host->files.put("/var/lib/dpkg/updates/0001", "x");
  ASSERT_TRUE(run<PackagesReconciler>());
  EXPECT_EQ(host->changes()[0], "dpkg --force-confdef --force-confold --configure -a");
}

TEST_F(PackagesTest, IgnoresAnUnrelatedBrokenPackageIfNothingIsMissing) {
  ASSERT_TRUE(run<PackagesReconciler>());
  const auto before = host->changes();
  host->packages.states["games"] = "iF ";
  ASSERT_TRUE(run<PackagesReconciler>());
  EXPECT_EQ(host->changes(), before);
}

/// This matters in a container too. A power failure of its host would leave truncated programs that
/// count as installed (seen with tests/e2e/lossy_disk).
TEST_F(PackagesTest, SyncsEveryFile) {
  context.host.virtualization = "systemd-nspawn";
  ASSERT_TRUE(run<PackagesReconciler>());
  EXPECT_THAT(host->changes()[4], Not(HasSubstr("unsafe-io")));
}

TEST_F(PackagesTest, ReportsAnUnreachableRepository) {
  host->packages.repository_down = true;
  EXPECT_THAT(support::outcome_of(run<PackagesReconciler>()),
              FailsWith(Reason::PackageMirrorUnreachable, "Failed to fetch: connection refused"));
}

TEST_F(PackagesTest, NamesAnUnavailablePackage) {
  host->packages.unknown.insert("lvm2");
  EXPECT_THAT(error_text(run<PackagesReconciler>()), HasSubstr("Unable to locate package lvm2"));
}

TEST_F(PackagesTest, ConvergesAfterAnyPowerCut) {
  EXPECT_GT(
      check_power_cuts<PackagesReconciler>(
          context,
          [](fakes::FakeHost& bare) { bare.files.put(kInitramfsPath, "update_initramfs=yes\n"); }),
      20);
}

TEST_F(PackagesTest, NamesTheStepWhenAToolHangs) {
  host->hang("apt-get");
  EXPECT_EQ(error_text(run<PackagesReconciler>()), "update the package lists: apt-get timed out");
}

TEST_F(PackagesTest, RejectsMalformedToolOutput) {
  host->garble("dpkg-query");
  const auto outcome = run<PackagesReconciler>();
  ASSERT_FALSE(outcome);
  EXPECT_EQ(outcome.error().code, Code::Corrupt);
  EXPECT_THAT(host->changes(), IsEmpty());
}

TEST_F(PackagesTest, RefusesAnUnsupportedDistribution) {
  context.host.os_id = "plan9";
  const auto outcome = run<PackagesReconciler>();
  ASSERT_FALSE(outcome);
  EXPECT_THAT(support::outcome_of(outcome), RefusesWith(Reason::UnsupportedOs));
}

// `apt-get --assume-yes install docker.io` would remove docker-ce and stop its containers.
TEST_F(PackagesTest, RefusesToReplaceDockerCe) {
  host->packages.states["docker-ce"] = "ii ";
  host->packages.states["containerd.io"] = "ii ";
  const auto outcome = run<PackagesReconciler>();
  ASSERT_FALSE(outcome);
  EXPECT_THAT(support::outcome_of(outcome), RefusesWith(Reason::ForeignDockerInstalled));
  EXPECT_THAT(full_text(outcome.error()),
              AllOf(HasSubstr("skep ssh sw1 -- apt-get remove docker-ce containerd.io\n"),
                    HasSubstr("empty /var/lib/docker on sw1")));
  EXPECT_THAT(host->changes(), IsEmpty());
  // Removed packages that only left their configuration behind do not conflict.
  host->packages.states["docker-ce"] = host->packages.states["containerd.io"] = "rc ";
  EXPECT_TRUE(run<PackagesReconciler>());
}

TEST_F(PackagesTest, UsesDnfAndItsExcludeLineOnEl) {
  use_rpm();
  ASSERT_TRUE(run<PackagesReconciler>());
  EXPECT_THAT(host->changes(),
              Contains("dnf --assumeyes install --setopt=install_weak_deps=False "
                       "--setopt=disable_excludes=main --setopt=skep-docker.skip_if_unavailable=0 "
                       "--setopt=exit_on_lock=1 --refresh docker-ce docker-ce-cli iproute lvm2 "
                       "util-linux xfsprogs"));
  EXPECT_EQ(config(), "[main]\nexclude=docker-ce docker-ce-cli containerd.io\ngpgcheck=1\n");
  const auto before = host->changes();
  ASSERT_TRUE(run<PackagesReconciler>());
  EXPECT_EQ(host->changes(), before);
}

TEST_F(PackagesTest, AddsTheDockerRepositoryOnEl) {
  use_rpm();
  ASSERT_TRUE(run<PackagesReconciler>());
  EXPECT_THAT(*host->files.text("/etc/yum.repos.d/skep-docker.repo"),
              HasSubstr("baseurl=https://download.docker.com/linux/rhel/9/$basearch/stable\n"));
  EXPECT_THAT(docker_repository({Backend::Yum, {.os_id = "centos", .os_version = "7"}}).url,
              HasSubstr("/centos/7/"));
}

TEST_F(PackagesTest, UsesAnExistingDockerRepository) {
  use_rpm();
  host->packages.docker_available = true;
  ASSERT_TRUE(run<PackagesReconciler>());
  EXPECT_FALSE(host->files.text("/etc/yum.repos.d/skep-docker.repo"));
}

TEST_F(PackagesTest, RefusesBtrfsOnEl) {
  use_rpm();
  context.spec.disk.file_system = protocol::FileSystem::Btrfs;
  const auto outcome = run<PackagesReconciler>();
  ASSERT_FALSE(outcome);
  EXPECT_THAT(support::outcome_of(outcome), RefusesWith(Reason::BtrfsUnsupported));
  EXPECT_THAT(full_text(outcome.error()), HasSubstr("file_system: xfs"));
  EXPECT_THAT(host->changes(), IsEmpty());
}

TEST_F(PackagesTest, InstallsNothingIfTheRpmDatabaseIsCorrupt) {
  use_rpm();
  host->packages.unreadable = true;
  EXPECT_THAT(error_text(run<PackagesReconciler>()), HasSubstr("rpm cannot open its database"));
  EXPECT_THAT(host->changes(), IsEmpty());
}

// A failure here would block the later reconciler that restarts a crashed member.
TEST_F(PackagesTest, IsReadyWithACorruptRpmDatabaseIfAllProgramsExist) {
  use_rpm();
  ASSERT_TRUE(run<PackagesReconciler>());
  const auto before = host->changes();
  host->packages.unreadable = true;
  EXPECT_EQ(error_text(run<PackagesReconciler>()), "");
  EXPECT_EQ(host->changes(), before);
}

TEST_F(PackagesTest, UsesYumOnEl7) {
  use_rpm();
  context.host.os_id = "centos";
  context.host.os_version = "7";
  host->files.put("/etc/yum.conf", "[main]\nexclude=kernel*\n");
  ASSERT_TRUE(run<PackagesReconciler>());
  EXPECT_THAT(host->changes(), Contains(HasSubstr("yum --assumeyes install")));
  EXPECT_EQ(host->files.text("/etc/yum.conf"),
            "[main]\nexclude=kernel* docker-ce docker-ce-cli containerd.io\n");
}

TEST(PackagesFacts, ParsesDpkgStatusLetters) {
  const auto read = parse_dpkg("ii |a\nhi |b\nrc |c\niF |d\niiR|e\nun |f\nit |g\n");
  ASSERT_TRUE(read);
  EXPECT_EQ(read->at("a"), (Package{.installed = true}));
  EXPECT_EQ(read->at("b"), (Package{.installed = true, .held = true}));
  EXPECT_EQ(read->at("c"), Package{});
  EXPECT_EQ(read->at("d"), (Package{.broken = true}));
  EXPECT_EQ(read->at("e"), (Package{.broken = true}));
  EXPECT_EQ(read->at("f"), Package{});
}

TEST(PackagesFacts, ParsesPreviews) {
  EXPECT_THAT(parse_preview(" Package    Arch    Version\n"
                            "Installing:\n"
                            " docker-ce  x86_64  3:26.1.4-1.el7\n"
                            "Installing for dependencies:\n"
                            " device-mapper-persistent-data\n"
                            "            x86_64  0.8.5-3.el7\n"
                            "Updating for dependencies:\n"
                            " libselinux x86_64  2.5-15.el7\n"
                            "Transaction Summary:\n"
                            " Installing: 2 packages\n")
                  .installed,
              ElementsAre("docker-ce", "device-mapper-persistent-data"));
  const Preview apt = parse_preview("Remv ntpsec [1.2]\nInst chrony (4.3)\nConf chrony (4.3)\n");
  EXPECT_THAT(apt.installed, ElementsAre("chrony"));
  EXPECT_THAT(apt.removed, ElementsAre("ntpsec"));
}

TEST(PackagesFacts, SkipsPackagesThatRpmReportsAsMissing) {
  const auto read = parse_rpm("lvm2\npackage docker-ce is not installed\n");
  EXPECT_TRUE(read.contains("lvm2"));
  EXPECT_EQ(read.size(), 1U);
}

}  // namespace packages_test
}  // namespace skep::agent::packages
