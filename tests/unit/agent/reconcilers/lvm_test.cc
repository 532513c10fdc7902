#include "agent/reconcilers/storage/lvm/reconciler.h"
#include "agent/reconcilers/storage/partition/reconciler.h"
#include "common/reasons/storage.h"
#include "tests/support/host_fixture.h"
#include "tests/support/pass_outcome.h"

namespace skep::agent::lvm {
namespace lvm_test {

using partition::PartitionReconciler;
using support::RefusesWith;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

class LvmTest : public support::HostFixture {
 protected:
  std::size_t before_ = 0;

  void partition() {
    ASSERT_TRUE(run<PartitionReconciler>());
    before_ = host->changes().size();
  }
  std::vector<std::string> changes() const {
    return {host->changes().begin() + static_cast<long>(before_), host->changes().end()};
  }
  Error refused() {
    const auto outcome = run<LvmReconciler>();
    EXPECT_FALSE(outcome);
    if (outcome) return {};
    EXPECT_EQ(outcome.error().code, Code::Refused);
    return outcome.error();
  }
};

TEST_F(LvmTest, BuildsWhatIsMissingInOrder) {
  partition();
  ASSERT_TRUE(run<LvmReconciler>());
  EXPECT_THAT(changes(),
              ElementsAre("write /var/lib/skep/disk-claim.json", "pvcreate /dev/vdb1",
                          "write /var/lib/skep/disk-claim.json",
                          "vgcreate --addtag skep.cluster=00c0ffee00c0ffee skep /dev/vdb1",
                          "lvcreate --name docker --extents 60%VG skep",
                          "lvcreate --name mysql --extents 100%FREE skep"));
}

TEST_F(LvmTest, IsIdempotent) {
  ASSERT_TRUE((converge_all<PartitionReconciler, LvmReconciler>()));
  partition();
  ASSERT_TRUE(run<LvmReconciler>());
  EXPECT_THAT(changes(), testing::IsEmpty());
}

TEST_F(LvmTest, UsesTheSizesFromTheSpec) {
  context.spec.disk.mysql = gib(2);
  partition();
  ASSERT_TRUE(run<LvmReconciler>());
  const auto& volumes = host->disks.groups["skep"].volumes;
  EXPECT_EQ(volumes.at("mysql"), "2147483648b");
  EXPECT_EQ(volumes.at("docker"), "100%FREE");
}

TEST_F(LvmTest, DoesNothingInLayoutPlain) {
  context.host.device_mapper = false;
  partition();
  for (const char* tool : {"pvs", "vgs", "lvs"}) host->hang(tool);
  EXPECT_EQ(error_text(run<LvmReconciler>()), "");
  EXPECT_THAT(changes(), testing::IsEmpty());
}

TEST_F(LvmTest, ActivatesVolumesThatAreInactiveAfterBoot) {
  ASSERT_TRUE((converge_all<PartitionReconciler, LvmReconciler>()));
  host->disks.activates_at_boot = false;
  host->power_cut();
  partition();
  ASSERT_TRUE(run<LvmReconciler>());
  EXPECT_THAT(changes(), ElementsAre("vgchange --activate y skep"));
}

TEST_F(LvmTest, RefusesAPartitionOfAnotherGroup) {
  partition();
  host->disks.physical["/dev/vdb1"] = "payroll";
  host->disks.groups["payroll"] = {.tags = {}, .device = "/dev/vdb1", .volumes = {{"data", "1g"}}};
  EXPECT_THAT(support::outcome_of(refused()),
              AllOf(RefusesWith(Reason::ForeignVolumeGroup, "payroll"),
                    HasSubstr("skep ssh sw1 -- vgchange --activate n payroll\n"),
                    HasSubstr("skep ssh sw1 -- blkdiscard --zeroout DISK </dev/null\n"),
                    HasSubstr("skep disk give sw1 DISK")));
  EXPECT_THAT(changes(), testing::IsEmpty());
}

// The group would still occupy the partition under another name.
TEST_F(LvmTest, DoesNotSuggestRenamingAForeignGroupOnThePartition) {
  partition();
  host->disks.physical["/dev/vdb1"] = "skep";
  host->disks.groups["skep"] = {.tags = {"skep.cluster=old"}, .device = "/dev/vdb1", .volumes = {}};
  EXPECT_THAT(support::outcome_of(refused()),
              AllOf(RefusesWith(Reason::ForeignVolumeGroup, "tags: "),
                    HasSubstr("skep disk give sw1 DISK"), Not(HasSubstr("vgrename"))));
  EXPECT_THAT(changes(), testing::IsEmpty());
}

TEST_F(LvmTest, SuggestsRenamingOurGroupBackAndNeverErasingIt) {
  ASSERT_TRUE((converge_all<PartitionReconciler, LvmReconciler>()));
  auto& groups = host->disks.groups;
  groups["data"] = groups.at("skep");
  groups.erase("skep");
  host->disks.physical["/dev/vdb1"] = "data";
  partition();
  EXPECT_THAT(support::outcome_of(refused()),
              AllOf(RefusesWith(Reason::VolumeGroupRenamed),
                    HasSubstr("skep ssh sw1 -- vgrename data skep"), Not(HasSubstr("blkdiscard"))));
  EXPECT_THAT(changes(), testing::IsEmpty());
}

TEST_F(LvmTest, RefusesAGroupOfAnotherCluster) {
  partition();
  host->disks.groups["skep"] = {.tags = {"skep.cluster=old"}, .device = "/dev/vdc1", .volumes = {}};
  EXPECT_THAT(support::outcome_of(refused()),
              AllOf(RefusesWith(Reason::VolumeGroupNameConflict, "skep.cluster=old"),
                    HasSubstr("skep ssh sw1 -- vgrename skep skep-old")));
}

TEST_F(LvmTest, RefusesAGroupOnAnotherDevice) {
  partition();
  host->disks.groups["skep"] = {
      .tags = {"skep.cluster=00c0ffee00c0ffee"}, .device = "/dev/vdc1", .volumes = {}};
  EXPECT_THAT(support::outcome_of(refused()),
              RefusesWith(Reason::VolumeGroupNameConflict, "/dev/vdb1"));
}

TEST_F(LvmTest, RefusesAPartitionWithAForeignFileSystem) {
  partition();
  host->disks.parts["/dev/vdb1"].signatures = {{.type = "ext4", .uuid = "1"}};
  EXPECT_THAT(support::outcome_of(refused()), RefusesWith(Reason::DeviceNotEmpty));
  EXPECT_THAT(changes(), testing::IsEmpty());
}

TEST_F(LvmTest, RefusesToRecreateALostPhysicalVolume) {
  ASSERT_TRUE((converge_all<PartitionReconciler, LvmReconciler>()));
  host->disks.physical.clear();
  host->disks.groups.clear();
  partition();
  EXPECT_THAT(support::outcome_of(refused()), RefusesWith(Reason::PhysicalVolumeLost));
  EXPECT_THAT(changes(), testing::IsEmpty());
}

TEST_F(LvmTest, ConvergesAfterAnyPowerCut) {
  EXPECT_GT((support::check_power_cuts<PartitionReconciler, LvmReconciler>(context)), 60);
}

TEST_F(LvmTest, NamesTheStepWhenAToolHangs) {
  partition();
  host->hang("vgcreate");
  EXPECT_EQ(error_text(run<LvmReconciler>()), "create volume group skep: vgcreate timed out");
}

TEST_F(LvmTest, RejectsMalformedToolOutput) {
  partition();
  host->garble("vgs");
  const auto outcome = run<LvmReconciler>();
  ASSERT_FALSE(outcome);
  EXPECT_EQ(outcome.error().code, Code::Corrupt);
  EXPECT_THAT(changes(), testing::IsEmpty());
}

}  // namespace lvm_test
}  // namespace skep::agent::lvm
