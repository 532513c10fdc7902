#include "agent/reconcilers/storage/filesystem/reconciler.h"
#include "agent/reconcilers/storage/lvm/reconciler.h"
#include "agent/reconcilers/storage/mount/reconciler.h"
#include "agent/reconcilers/storage/partition/reconciler.h"
#include "common/reasons/storage.h"
#include "tests/support/host_fixture.h"
#include "tests/support/pass_outcome.h"

namespace skep::agent::mount {
namespace mount_test {

using filesystem::FilesystemReconciler;
using lvm::LvmReconciler;
using partition::PartitionReconciler;
using support::RefusesWith;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

class MountTest : public support::HostFixture {
 protected:
  std::size_t before_ = 0;

  void prepare() {
    ASSERT_EQ(error_text(converge_all<PartitionReconciler, LvmReconciler, FilesystemReconciler>()),
              "");
    before_ = host->changes().size();
  }
  std::vector<std::string> changes() const {
    return {host->changes().begin() + static_cast<long>(before_), host->changes().end()};
  }
  std::string uuid(const char* step) {
    return planned_uuid(context.spec.cluster, context.spec.node, step);
  }
  Error refused() {
    const auto outcome = run<MountReconciler>();
    EXPECT_FALSE(outcome);
    if (outcome) return {};
    EXPECT_EQ(outcome.error().code, Code::Refused);
    return outcome.error();
  }
};

TEST_F(MountTest, DefragmentsOnlyDockersVolume) {
  context.spec.disk.autodefrag = true;
  prepare();
  ASSERT_EQ(error_text(run<MountReconciler>()), "");
  EXPECT_THAT(*host->files.text("/etc/fstab"),
              AllOf(HasSubstr("/var/lib/docker btrfs noatime,nodev,autodefrag,nofail"),
                    HasSubstr("noatime,nosuid,nodev,nofail")));
}

TEST_F(MountTest, MountsBothVolumesAndAddsThemToFstab) {
  prepare();
  ASSERT_EQ(error_text(run<MountReconciler>()), "");
  EXPECT_THAT(changes(), ElementsAre("write /etc/fstab", "make /var/lib/docker",
                                     "mount --types btrfs --options noatime,nodev "
                                     "/dev/skep/docker /var/lib/docker",
                                     "make /opt/mysql",
                                     "mount --types btrfs --options noatime,nosuid,nodev "
                                     "/dev/skep/mysql /opt/mysql",
                                     "write /var/lib/skep/disk-claim.json", "make /opt/mysql/data",
                                     "make /opt/mysql/control"));
  const std::string outcome = ",nofail,x-systemd.device-timeout=30s 0 0\n";
  EXPECT_EQ(host->files.text("/etc/fstab"),
            "# bare\n# skep: begin\nUUID=" + uuid("docker") +
                " /var/lib/docker btrfs noatime,nodev" + outcome + "UUID=" + uuid("mysql") +
                " /opt/mysql btrfs noatime,nosuid,nodev" + outcome + "# skep: end\n");
}

TEST_F(MountTest, ExplainsAVolumeThatNoLongerMounts) {
  prepare();
  ASSERT_EQ(error_text(run<MountReconciler>()), "");
  host->files.unmount("/opt/mysql");
  host->disks.parts["/dev/skep/mysql"].type = "torn";
  EXPECT_THAT(error_text(run<MountReconciler>()),
              AllOf(HasSubstr("bad superblock"), HasSubstr("skep replace sw"),
                    HasSubstr("copy the disk before any repair")));
}

TEST_F(MountTest, MountsSubvolumesInLayoutPlain) {
  context.host.device_mapper = false;
  prepare();
  ASSERT_EQ(error_text(run<MountReconciler>()), "");
  const auto applied = changes();
  EXPECT_EQ(applied[2],
            "mount --types btrfs --options noatime,nosuid,nodev,subvolid=5 /dev/vdb "
            "/var/lib/skep/disk");
  EXPECT_EQ(applied[3], "btrfs subvolume create /var/lib/skep/disk/docker");
  EXPECT_EQ(applied[5],
            "mount --types btrfs --options noatime,nodev,subvol=docker /dev/vdb "
            "/var/lib/docker");
}

TEST_F(MountTest, BindMountsXfsDirectoriesWithoutFstabLines) {
  context.host.device_mapper = false;
  context.spec.disk.file_system = protocol::FileSystem::Xfs;
  prepare();
  ASSERT_EQ(error_text(run<MountReconciler>()), "");
  EXPECT_THAT(changes(), testing::Contains("mount --types none --options bind "
                                           "/var/lib/skep/disk/mysql /opt/mysql"));
  EXPECT_THAT(*host->files.text("/etc/fstab"), Not(HasSubstr("bind")));
}

TEST_F(MountTest, IsIdempotent) {
  for (const bool mapper : {true, false}) {
    for (const auto type : {protocol::FileSystem::Btrfs, protocol::FileSystem::Xfs}) {
      host = support::bare_host();
      context.host.device_mapper = mapper;
      context.spec.disk.file_system = type;
      prepare();
      ASSERT_EQ(error_text(run<MountReconciler>()), "");
      prepare();
      ASSERT_EQ(error_text(run<MountReconciler>()), "");
      EXPECT_THAT(changes(), IsEmpty());
    }
  }
}

TEST_F(MountTest, RemountsAfterBootWithTheSameFiles) {
  prepare();
  ASSERT_TRUE(run<MountReconciler>());
  host->files.put("/opt/mysql/data/ibdata1", "rows");
  host->power_cut();
  EXPECT_FALSE(host->files.text("/opt/mysql/data/ibdata1"));
  prepare();
  ASSERT_EQ(error_text(run<MountReconciler>()), "");
  EXPECT_EQ(changes().size(), 2U);
  EXPECT_EQ(host->files.text("/opt/mysql/data/ibdata1"), "rows");
}

TEST_F(MountTest, RecognizesBtrfsUnderTheContainerHostsDeviceName) {
  context.host.device_mapper = false;
  prepare();
  ASSERT_TRUE(run<MountReconciler>());
  fakes::FakeFiles::Mount docker = *host->files.mounted_at("/var/lib/docker");
  docker.source = "/dev/loop7";
  host->files.mount(docker);
  prepare();
  EXPECT_EQ(error_text(run<MountReconciler>()), "");
  EXPECT_THAT(changes(), IsEmpty());
}

TEST_F(MountTest, RecognizesAVolumeByUuidUnderAnyDeviceName) {
  prepare();
  ASSERT_TRUE(run<MountReconciler>());
  fakes::FakeFiles::Mount docker = *host->files.mounted_at("/var/lib/docker");
  docker.source = "/dev/dm-0";
  host->files.mount(docker);
  std::string mounted_uuid = uuid("docker");
  host->more_tools = [&](const RunTool& tool) -> std::optional<EffectResult> {
    if (tool.argv[0] != "findmnt") return std::nullopt;
    return ToolResult{.out = "/ 1111\n/proc \n/var/lib/docker " + mounted_uuid + "\n"};
  };
  prepare();
  EXPECT_EQ(error_text(run<MountReconciler>()), "");
  EXPECT_THAT(changes(), IsEmpty());

  mounted_uuid = "7d0c1f";
  EXPECT_THAT(support::outcome_of(refused()), RefusesWith(Reason::MountPointInUse, "/dev/dm-0"));
}

TEST_F(MountTest, RefusesAForeignMount) {
  prepare();
  host->files.make_directory("/opt/mysql");
  host->files.mount({"/opt/mysql", "/", "ext4", "/dev/vda3", "x"});
  EXPECT_THAT(support::outcome_of(refused()),
              AllOf(HasSubstr("/opt/mysql is mounted from /dev/vda3 (ext4 /), not from "
                              "/dev/skep/mysql\n"),
                    HasSubstr("skep ssh sw1 -- umount /opt/mysql")));
}

TEST_F(MountTest, RefusesAConflictingFstabLine) {
  prepare();
  host->files.put("/etc/fstab", "/dev/vda3 /var/lib/docker ext4 defaults 0 2\n");
  EXPECT_THAT(support::outcome_of(refused()),
              RefusesWith(Reason::FstabConflict, "/var/lib/docker"));
  EXPECT_THAT(changes(), IsEmpty());
}

TEST_F(MountTest, RefusesToHideExistingFiles) {
  prepare();
  host->files.put("/opt/mysql/data/ibdata1", "rows");
  EXPECT_THAT(support::outcome_of(refused()),
              RefusesWith(Reason::MountPointNotEmpty, "/opt/mysql"));
  EXPECT_THAT(*host->files.text("/etc/fstab"), Not(HasSubstr("/opt/mysql")))
      << "the next boot must not hide them either";
  host->files.remove("/opt/mysql/data/ibdata1");
}

TEST_F(MountTest, RefusesToHideExistingDockerData) {
  prepare();
  host->files.put("/var/lib/docker/image/x", "layers");
  EXPECT_THAT(support::outcome_of(refused()),
              RefusesWith(Reason::MountPointNotEmpty, "/var/lib/docker"));
}

TEST_F(MountTest, RefusesToStopAForeignDocker) {
  prepare();
  host->units["docker.service"] = {"loaded", "active", true};
  EXPECT_THAT(support::outcome_of(refused()), RefusesWith(Reason::ForeignDockerRunning));
  EXPECT_THAT(changes(), IsEmpty());
}

TEST_F(MountTest, StopsADockerThatStartedWithoutItsVolume) {
  prepare();
  ASSERT_TRUE(run<MountReconciler>());
  host->power_cut();
  host->units["docker.service"] = {"loaded", "active", true};
  host->files.put("/var/lib/docker/image/x", "layers");
  prepare();
  ASSERT_EQ(error_text(run<MountReconciler>()), "");
  EXPECT_EQ(changes()[0], "stop docker.service");
}

TEST_F(MountTest, ConvergesAfterAnyPowerCut) {
  context.host.device_mapper = false;
  for (const auto type : {protocol::FileSystem::Btrfs, protocol::FileSystem::Xfs}) {
    context.spec.disk.file_system = type;
    EXPECT_GT(
        (support::check_power_cuts<PartitionReconciler, FilesystemReconciler, MountReconciler>(
            context)),
        100);
  }
}

TEST_F(MountTest, NamesTheStepWhenAToolHangs) {
  prepare();
  host->hang("mount");
  EXPECT_EQ(error_text(run<MountReconciler>()), "mount /var/lib/docker: mount timed out");
}

}  // namespace mount_test
}  // namespace skep::agent::mount
