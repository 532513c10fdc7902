#include "agent/reconcilers/storage/filesystem/reconciler.h"
#include "agent/reconcilers/storage/lvm/reconciler.h"
#include "agent/reconcilers/storage/partition/reconciler.h"
#include "common/reasons/storage.h"
#include "tests/support/host_fixture.h"
#include "tests/support/pass_outcome.h"

namespace skep::agent::filesystem {
namespace filesystem_test {

using lvm::LvmReconciler;
using partition::PartitionReconciler;
using support::RefusesWith;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class FilesystemTest : public support::HostFixture {
 protected:
  std::size_t before_ = 0;

  void volumes() {
    ASSERT_EQ(error_text(converge_all<PartitionReconciler, LvmReconciler>()), "");
    before_ = host->changes().size();
  }
  std::vector<std::string> changes() const {
    return {host->changes().begin() + static_cast<long>(before_), host->changes().end()};
  }
  std::string uuid(const char* step) {
    return planned_uuid(context.spec.cluster, context.spec.node, step);
  }
  Error refused() {
    const auto outcome = run<FilesystemReconciler>();
    EXPECT_FALSE(outcome);
    if (outcome) return {};
    EXPECT_EQ(outcome.error().code, Code::Refused);
    return outcome.error();
  }
};

TEST_F(FilesystemTest, FormatsEachVolumeWithThePlannedUuid) {
  volumes();
  ASSERT_TRUE(run<FilesystemReconciler>());
  const std::string record = "write /var/lib/skep/disk-claim.json";
  EXPECT_THAT(changes(), ElementsAre(record,
                                     "mkfs.btrfs --nodiscard --uuid " + uuid("docker") +
                                         " --label skep-docker /dev/skep/docker",
                                     record, record,
                                     "mkfs.btrfs --nodiscard --uuid " + uuid("mysql") +
                                         " --label skep-mysql /dev/skep/mysql",
                                     record));
}

TEST_F(FilesystemTest, FormatsTheWholeDiskInLayoutPlain) {
  context.host.device_mapper = false;
  context.spec.disk.file_system = protocol::FileSystem::Xfs;
  volumes();
  ASSERT_TRUE(run<FilesystemReconciler>());
  EXPECT_EQ(changes()[1], "mkfs.xfs -K -m uuid=" + uuid("disk") + " -L skep-disk /dev/vdb");
}

TEST_F(FilesystemTest, RecreatesAnUnfinishedXfs) {
  context.host.device_mapper = false;
  context.spec.disk.file_system = protocol::FileSystem::Xfs;
  volumes();
  ASSERT_TRUE(run<FilesystemReconciler>());
  Claim claim = *decode_claim(*host->files.text(kClaimPath));
  claim.steps["disk"] = Progress::Started;
  host->files.put(kClaimPath, encode_claim(claim));
  auto& content = host->disks.disks["/dev/vdb"].content;
  content.signatures = {
      {.type = "xfs", .label = "skep-disk", .uuid = uuid("disk"), .unfinished = true}};
  content.first_nonzero = 0;
  before_ = host->changes().size();
  ASSERT_TRUE(run<FilesystemReconciler>());
  EXPECT_THAT(changes(), ElementsAre("wipefs --all /dev/vdb", HasSubstr("mkfs.xfs -f"),
                                     "write /var/lib/skep/disk-claim.json"));
}

TEST_F(FilesystemTest, IsIdempotent) {
  volumes();
  ASSERT_TRUE(run<FilesystemReconciler>());
  volumes();
  ASSERT_TRUE(run<FilesystemReconciler>());
  EXPECT_THAT(changes(), IsEmpty());
}

TEST_F(FilesystemTest, RefusesADiskThatWasFilledAfterItsClaim) {
  context.host.device_mapper = false;
  volumes();
  auto& disk = host->disks.disks["/dev/vdb"];
  disk.content.signatures = {{.type = "ext4", .label = "backup", .uuid = "7d0c"}};
  disk.content.first_nonzero = 1080;
  EXPECT_THAT(support::outcome_of(refused()), RefusesWith(Reason::DeviceNotEmpty, "/dev/vdb"));
  disk.content.signatures.clear();
  EXPECT_THAT(support::outcome_of(refused()), RefusesWith(Reason::DeviceNotEmpty, "/dev/vdb"));
  EXPECT_EQ(disk.writes, 0);
  EXPECT_THAT(changes(), IsEmpty());
}

TEST_F(FilesystemTest, RefusesToRecreateALostFileSystem) {
  volumes();
  ASSERT_TRUE(run<FilesystemReconciler>());
  host->disks.parts["/dev/skep/mysql"].signatures.clear();
  volumes();
  EXPECT_THAT(support::outcome_of(refused()), RefusesWith(Reason::FileSystemLost));
  EXPECT_THAT(changes(), IsEmpty());
}

TEST_F(FilesystemTest, OverwritesTheRemainsOfAnInterruptedMkfs) {
  volumes();
  auto claim = *decode_claim(*host->files.text(kClaimPath));
  claim.steps["docker"] = Progress::Started;
  host->files.put(kClaimPath, encode_claim(claim));
  host->disks.parts["/dev/skep/docker"].first_nonzero = 65'536;
  ASSERT_TRUE(run<FilesystemReconciler>());
  EXPECT_THAT(changes()[0], HasSubstr("mkfs.btrfs -f --nodiscard"));
}

TEST_F(FilesystemTest, RefusesAForeignFileSystemEvenIfTheStepWasStarted) {
  volumes();
  auto claim = *decode_claim(*host->files.text(kClaimPath));
  claim.steps["docker"] = Progress::Started;
  host->files.put(kClaimPath, encode_claim(claim));
  host->disks.parts["/dev/skep/docker"].signatures = {{.type = "ext4", .uuid = "1"}};
  EXPECT_THAT(support::outcome_of(refused()), RefusesWith(Reason::DeviceNotEmpty));
}

TEST_F(FilesystemTest, ConvergesAfterAnyPowerCut) {
  EXPECT_GT((support::check_power_cuts<PartitionReconciler, LvmReconciler, FilesystemReconciler>(
                context)),
            80);
  context.host.device_mapper = false;
  EXPECT_GT((support::check_power_cuts<PartitionReconciler, LvmReconciler, FilesystemReconciler>(
                context)),
            15);
}

TEST_F(FilesystemTest, ConvergesAfterAnyPowerCutOnAnApprovedDisk) {
  context.spec.disk.approved_disk = "SK-0001";
  for (const bool mapper : {true, false}) {
    context.host.device_mapper = mapper;
    support::check_power_cuts<PartitionReconciler, LvmReconciler, FilesystemReconciler>(
        context, [](fakes::FakeHost& bare) {
          auto& disk = bare.disks.disks["/dev/vdb"];
          disk.content.signatures = {{.type = "ext4", .label = "backup", .uuid = "7d0c"}};
          disk.content.first_nonzero = 1080;
        });
  }
}

TEST_F(FilesystemTest, NamesTheStepWhenAToolHangs) {
  volumes();
  host->hang("mkfs.btrfs");
  EXPECT_EQ(error_text(run<FilesystemReconciler>()),
            "create btrfs \"skep-docker\" on /dev/skep/docker: mkfs.btrfs timed out");
}

TEST_F(FilesystemTest, FailsWithoutAClaim) {
  EXPECT_EQ(error_text(run<FilesystemReconciler>()), "no data disk has been chosen yet");
}

}  // namespace filesystem_test
}  // namespace skep::agent::filesystem
