#include "agent/reconcilers/storage/partition/decide.h"
#include "agent/reconcilers/storage/partition/reconciler.h"
#include "common/reasons/storage.h"
#include "tests/support/host_fixture.h"
#include "tests/support/pass_outcome.h"

namespace skep::agent::partition {
namespace partition_test {

using support::check_power_cuts;
using support::RefusesWith;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class PartitionTest : public support::HostFixture {
 protected:
  fakes::FakeDisk& disk() { return host->disks.disks["/dev/vdb"]; }
  Claim claim() { return *decode_claim(*host->files.text(kClaimPath)); }

  void write_table(const std::string& line) {
    disk().table = "label: dos\nunit: sectors\n\n" + line + "\n";
    disk().content.signatures = {{.type = "dos", .partition_table = true}};
    disk().content.first_nonzero = 440;
    disk().partitions = {"/dev/vdb1"};
  }

  void randomize(const std::string& device) {
    host->disks.disks[device].content.first_nonzero = 0;
    host->disks.disks[device].content.random = true;
  }

  Error refused() {
    const auto outcome = run<PartitionReconciler>();
    EXPECT_FALSE(outcome);
    if (outcome) return {};
    EXPECT_EQ(outcome.error().code, Code::Refused);
    return outcome.error();
  }
};

TEST_F(PartitionTest, ClaimsFirstAndThenWrites) {
  ASSERT_TRUE(run<PartitionReconciler>());
  EXPECT_THAT(host->changes(), ElementsAre("write /var/lib/skep/disk-claim.json",
                                           "write /var/lib/skep/disk-claim.json", "sfdisk /dev/vdb",
                                           "write /var/lib/skep/disk-claim.json"));
  EXPECT_EQ(claim().serial, "SK-0001");
  EXPECT_EQ(claim().step(kPartitionStep), Progress::Done);
  EXPECT_THAT(disk().table, HasSubstr("/dev/vdb1 : start= 2048, size= 16775168, type=8e"));
}

TEST_F(PartitionTest, IsIdempotent) {
  ASSERT_TRUE(run<PartitionReconciler>());
  const auto before = host->changes();
  ASSERT_TRUE(run<PartitionReconciler>());
  EXPECT_EQ(host->changes(), before);
}

TEST_F(PartitionTest, RecordsTheIdOfItsTableOnce) {
  ASSERT_TRUE(run<PartitionReconciler>());
  for (const char* id : {"5c1e0a7b", "ffffffff"}) {
    disk().content.signatures.at(0).uuid = id;
    ASSERT_TRUE(run<PartitionReconciler>());
    EXPECT_EQ(claim().table_id, "5c1e0a7b");
  }
}

TEST_F(PartitionTest, OnlyClaimsInLayoutPlain) {
  context.host.device_mapper = false;
  ASSERT_TRUE(run<PartitionReconciler>());
  EXPECT_THAT(host->changes(), ElementsAre("write /var/lib/skep/disk-claim.json"));
  EXPECT_EQ(claim().layout, protocol::Layout::Plain);
  EXPECT_EQ(disk().writes, 0);
}

TEST_F(PartitionTest, RefusesADiskWithAFileSystemAndShowsEvidence) {
  disk().content.signatures = {{.type = "ext4", .label = "backup", .uuid = "7d0c1f"}};
  disk().content.first_nonzero = 1080;
  const auto error = refused();
  EXPECT_EQ(error.reason, Reason::NoUsableDisk);
  EXPECT_EQ(
      full_text(error),
      "no usable empty disk found\n"
      "  Cause     Skep needs a disk that is empty, unused and at least 1 GiB in size. "
      "Nothing was written.\n"
      "  Evidence  /dev/vda  10.0 GiB  serial SK-ROOT  dos partition table  1 partition  in use\n"
      "            /dev/vdb  8.0 GiB  serial SK-0001  ext4 \"backup\" UUID 7d0c1f\n"
      "  Fix       If its data is not needed, approve the disk: skep disk give sw1 /dev/vdb\n"
      "            Or choose another disk with nodes.sw1.disk in skep.yaml");
  EXPECT_THAT(host->changes(), IsEmpty());
  EXPECT_EQ(disk().writes, 0);
}

TEST_F(PartitionTest, SuggestsOnlyEligibleDisksThatMatchTheSpec) {
  disk().content.signatures = {{.type = "ext4"}};
  host->disks.add("/dev/vdc", gib(8), "");
  host->disks.disks["/dev/vdc"].content.signatures = {{.type = "ext4"}};
  EXPECT_THAT(support::outcome_of(refused()),
              AllOf(HasSubstr("skep disk give sw1 /dev/vdb\n"),
                    testing::Not(HasSubstr("disk give sw1 /dev/vda")),
                    testing::Not(HasSubstr("disk give sw1 /dev/vdc"))));
  context.spec.disk.device = "/dev/vdx";
  EXPECT_THAT(support::outcome_of(refused()), testing::Not(HasSubstr("disk give")));
}

TEST_F(PartitionTest, RefusesADiskWithUnrecognizedData) {
  disk().content.first_nonzero = 3'000'000'000;
  EXPECT_THAT(support::outcome_of(refused()), HasSubstr("unrecognized data at byte 3000000000"));
  EXPECT_THAT(host->changes(), IsEmpty());
}

TEST_F(PartitionTest, UsesARandomDiskOnlyWithConsent) {
  randomize("/dev/vdb");
  EXPECT_THAT(support::outcome_of(refused()), RefusesWith(Reason::NoUsableDisk, "erase_random"));
  EXPECT_THAT(host->changes(), IsEmpty());

  context.spec.disk.erase_random = true;
  ASSERT_TRUE(run<PartitionReconciler>());
  EXPECT_EQ(claim().step(kPartitionStep), Progress::Done);
  EXPECT_FALSE(claim().approved);
}

TEST_F(PartitionTest, ConsentDoesNotCoverOtherData) {
  context.spec.disk.erase_random = true;
  disk().content.first_nonzero = 0;
  EXPECT_EQ(refused().reason, Reason::NoUsableDisk);
  randomize("/dev/vdb");
  disk().content.signatures = {{.type = "crypto_LUKS"}};
  EXPECT_EQ(refused().reason, Reason::NoUsableDisk);
  EXPECT_THAT(host->changes(), IsEmpty());
}

TEST_F(PartitionTest, ChoosesAmongRandomDisksOnlyByAStablePath) {
  context.spec.disk.erase_random = true;
  host->disks.add("/dev/vdc", gib(8), "SK-0002");
  randomize("/dev/vdb");
  randomize("/dev/vdc");
  EXPECT_EQ(refused().reason, Reason::AmbiguousDisk);
  context.spec.disk.device = "/dev/vdb";
  EXPECT_EQ(refused().reason, Reason::AmbiguousDisk);
  EXPECT_THAT(host->changes(), IsEmpty());

  context.spec.disk.device = "/dev/disk/by-id/virtio-SK-0001";
  disk().aliases = {context.spec.disk.device};
  ASSERT_TRUE(run<PartitionReconciler>());
  EXPECT_EQ(claim().serial, "SK-0001");
}

TEST_F(PartitionTest, RefusesADiskInUseReadOnlyPartitionedOrTooSmall) {
  for (int fault = 0; fault < 4; ++fault) {
    host = support::bare_host();
    if (fault == 0) disk().in_use = true;
    if (fault == 1) disk().read_only = true;
    if (fault == 2) disk().partitions = {"/dev/vdb1"};
    if (fault == 3) disk().content.size = mib(512);
    EXPECT_THAT(support::outcome_of(refused()), RefusesWith(Reason::NoUsableDisk)) << fault;
    EXPECT_THAT(host->changes(), IsEmpty()) << fault;
  }
}

TEST_F(PartitionTest, RefusesToChooseBetweenTwoEmptyDisksAndNamesThem) {
  host->disks.add("/dev/vdc", gib(8), "SK-0002");
  EXPECT_THAT(support::outcome_of(refused()),
              RefusesWith(Reason::AmbiguousDisk, "/dev/vdb and /dev/vdc"));
}

TEST_F(PartitionTest, ClaimsTheDiskNamedInTheSpec) {
  host->disks.add("/dev/vdc", gib(8), "SK-0002");
  context.spec.disk.device = "/dev/vdc";
  ASSERT_TRUE(run<PartitionReconciler>());
  EXPECT_EQ(claim().serial, "SK-0002");
}

TEST_F(PartitionTest, FindsADiskByAStablePathAndPartitionsItByItsKernelName) {
  // More candidates than are probed come before it.
  for (char letter = 'a'; letter <= 'j'; ++letter)
    host->disks.add(std::string("/dev/hd") + letter, gib(8), std::string(1, letter));
  host->disks.add("/dev/nvme1n1", gib(8), "vol0a");
  context.spec.disk.device = "/dev/disk/by-id/nvme-vol0a";
  host->disks.disks["/dev/nvme1n1"].aliases = {context.spec.disk.device};
  ASSERT_TRUE(run<PartitionReconciler>());
  EXPECT_EQ(claim().serial, "vol0a");
  EXPECT_THAT(host->disks.disks["/dev/nvme1n1"].table, HasSubstr("/dev/nvme1n1p1 : start="));
}

TEST_F(PartitionTest, AcceptsAnApprovalForADiskWithAStablePath) {
  disk().content.signatures = {{.type = "ext4"}};
  context.spec.disk.device = "/dev/disk/by-path/pci-0000:00:05.0";
  disk().aliases = {context.spec.disk.device};
  context.spec.disk.approved_disk = "SK-0001";
  ASSERT_TRUE(run<PartitionReconciler>());
  EXPECT_TRUE(claim().approved);
}

TEST_F(PartitionTest, RefusesIfTheNamedDiskIsMissing) {
  context.spec.disk.device = "/dev/vdx";
  EXPECT_THAT(support::outcome_of(refused()), RefusesWith(Reason::NoUsableDisk, "/dev/vdx"));
}

TEST_F(PartitionTest, OverwritesAnApprovedDisk) {
  disk().content.signatures = {{.type = "dos", .partition_table = true}};
  disk().content.first_nonzero = 440;
  disk().partitions = {"/dev/vdb1", "/dev/vdb2"};
  context.spec.disk.approved_disk = "SK-0001";
  ASSERT_TRUE(run<PartitionReconciler>());
  EXPECT_EQ(host->changes()[1], "wipefs --all --force /dev/vdb1 /dev/vdb2 /dev/vdb");
  EXPECT_EQ(host->changes()[2], "partx --delete --nr 1:255 /dev/vdb");
  EXPECT_EQ(claim().step(kPartitionStep), Progress::Done);
}

TEST_F(PartitionTest, WipesAnApprovedDiskEvenIfItsTableMatchesThePlan) {
  ASSERT_TRUE(run<PartitionReconciler>());
  host->files.remove(kClaimPath);
  host->disks.physical["/dev/vdb1"] = "skep";
  host->disks.groups["skep"] = {.tags = {"skep.cluster=old"}, .device = "/dev/vdb1", .volumes = {}};
  context.spec.disk.approved_disk = "SK-0001";
  ASSERT_TRUE(run<PartitionReconciler>());
  EXPECT_TRUE(host->disks.groups.empty());
  EXPECT_EQ(claim().step(kPartitionStep), Progress::Done);
}

TEST_F(PartitionTest, RefusesAnApprovedDiskThatIsInUseOrMissing) {
  context.spec.disk.approved_disk = "SK-0001";
  disk().in_use = true;
  EXPECT_THAT(support::outcome_of(refused()), RefusesWith(Reason::GivenDiskUnusable, "/dev/vdb"));
  context.spec.disk.approved_disk = "SK-0009";
  EXPECT_THAT(support::outcome_of(refused()), RefusesWith(Reason::GivenDiskNotFound));
}

TEST_F(PartitionTest, DoesNotOverwriteAnotherDiskWithTheApprovedSerial) {
  // For example, two namespaces of one NVMe drive.
  disk().content.signatures = {{.type = "xfs", .uuid = "1234"}};
  host->disks.add("/dev/vdc", gib(8), "SK-0001").content.signatures = {{.type = "ext4"}};
  context.spec.disk.approved_disk = "SK-0001";
  EXPECT_THAT(support::outcome_of(refused()), RefusesWith(Reason::AmbiguousDisk));
  EXPECT_THAT(host->changes(), IsEmpty());

  context.spec.disk.device = "/dev/vdc";
  ASSERT_TRUE(run<PartitionReconciler>());
  EXPECT_EQ(disk().writes, 0);
  EXPECT_THAT(host->disks.disks["/dev/vdc"].table, HasSubstr("/dev/vdc1"));
}

TEST_F(PartitionTest, RefusesADiskWrittenToAfterTheClaim) {
  context.host.device_mapper = false;
  ASSERT_TRUE(run<PartitionReconciler>());  // Only claims the disk.
  auto text = encode_claim([&] {
    Claim lvm = claim();
    lvm.layout = protocol::Layout::Lvm;
    return lvm;
  }());
  host->files.put(kClaimPath, text);
  disk().content.signatures = {{.type = "xfs", .uuid = "1234"}};
  EXPECT_THAT(support::outcome_of(refused()), RefusesWith(Reason::DeviceNotEmpty));
  EXPECT_EQ(disk().writes, 0);
}

TEST_F(PartitionTest, RefusesWhenItsPartitionWasReplaced) {
  ASSERT_TRUE(run<PartitionReconciler>());
  write_table("/dev/vdb1 : start= 2048, size= 4096, type=83");
  const int writes = disk().writes;
  EXPECT_THAT(support::outcome_of(refused()), RefusesWith(Reason::PartitionLost));
  EXPECT_EQ(disk().writes, writes);
}

TEST_F(PartitionTest, StartsOverOnAnErasedAndApprovedDisk) {
  ASSERT_TRUE(run<PartitionReconciler>());
  host->disks.disks.erase("/dev/vdb");
  host->disks.add("/dev/vdb", gib(8), "SK-0001");
  EXPECT_THAT(support::outcome_of(refused()),
              AllOf(RefusesWith(Reason::PartitionLost), HasSubstr("skep disk give sw1 DISK")));
  EXPECT_EQ(disk().writes, 0);
  context.spec.disk.approved_disk = "SK-0001";
  ASSERT_TRUE(run<PartitionReconciler>());
  EXPECT_THAT(disk().table, HasSubstr("/dev/vdb1"));
  EXPECT_EQ(claim().step(kPartitionStep), Progress::Done);
}

TEST_F(PartitionTest, RefusesAClaimOfAnotherCluster) {
  ASSERT_TRUE(run<PartitionReconciler>());
  context.spec.cluster = ClusterId("another");
  EXPECT_THAT(support::outcome_of(refused()), RefusesWith(Reason::DiskClaimedByOtherCluster));
}

TEST_F(PartitionTest, ReportsAMissingClaimedDisk) {
  ASSERT_TRUE(run<PartitionReconciler>());
  host->disks.disks.erase("/dev/vdb");
  EXPECT_EQ(error_text(run<PartitionReconciler>()),
            "the claimed disk is missing: 8.0 GiB, serial SK-0001, at "
            "pci-0000:00:b.0; reattach it, or approve another: skep disk give sw1 DISK");
}

TEST_F(PartitionTest, ReplacesAMissingDiskWithAnApprovedOne) {
  ASSERT_TRUE(run<PartitionReconciler>());
  host->disks.add("/dev/vdc", gib(16), "SK-0002");
  context.spec.disk.approved_disk = "SK-0002";
  ASSERT_TRUE(run<PartitionReconciler>());
  EXPECT_EQ(claim().serial, "SK-0001");
  host->disks.disks.erase("/dev/vdb");
  host->files.put("/proc/mounts", "/dev/mapper/skep-mysql /opt/mysql btrfs rw 0 0\n");
  EXPECT_THAT(support::outcome_of(refused()), RefusesWith(Reason::MissingDiskStillMounted));
  host->files.remove("/proc/mounts");
  ASSERT_TRUE(run<PartitionReconciler>());
  EXPECT_EQ(claim().serial, "SK-0002");
  EXPECT_EQ(claim().step(kPartitionStep), Progress::Done);
}

TEST_F(PartitionTest, ClaimsAnApprovedDiskWithoutSerialOnlyIfEmpty) {
  ASSERT_TRUE(run<PartitionReconciler>());
  host->disks.disks.erase("/dev/vdb");
  fakes::FakeDisk& other = host->disks.add("/dev/vdc", gib(16), "");
  other.content.signatures = {{.type = "ext4"}};
  context.spec.disk.approved_disk = other.bus;
  EXPECT_THAT(support::outcome_of(refused()),
              AllOf(RefusesWith(Reason::DeviceNotEmpty),
                    HasSubstr("skep ssh sw1 -- blkdiscard --zeroout DISK "
                              "</dev/null\n")));
  EXPECT_EQ(other.writes, 0);
  other.content.signatures.clear();
  ASSERT_TRUE(run<PartitionReconciler>());
  EXPECT_EQ(claim().bus, other.bus);
  EXPECT_FALSE(claim().approved) << "emptiness is verified before each write";
  EXPECT_EQ(claim().step(kPartitionStep), Progress::Done);
}

TEST_F(PartitionTest, CentOs7GetsXfsAndAForcedSfdisk) {
  context.host.os_id = "centos";
  host->disks.old_sfdisk = true;
  ASSERT_EQ(error_text(converge_all<PartitionReconciler>()), "");
  EXPECT_EQ(decode_claim(*host->files.text(kClaimPath))->file_system, protocol::FileSystem::Xfs);
}

TEST_F(PartitionTest, AcceptsAnEnlargedDiskAndPartition) {
  ASSERT_TRUE(run<PartitionReconciler>());
  const auto before = host->changes();
  disk().content.size = gib(16);
  EXPECT_EQ(error_text(run<PartitionReconciler>()), "");
  write_table("/dev/vdb1 : start= 2048, size= 33552384, type=8e");
  EXPECT_EQ(error_text(run<PartitionReconciler>()), "");
  EXPECT_EQ(host->changes(), before);
  write_table("/dev/vdb1 : start= 4096, size= 33552384, type=8e");
  EXPECT_THAT(support::outcome_of(refused()), RefusesWith(Reason::PartitionLost));
}

TEST_F(PartitionTest, FollowsTheDiskToAnotherName) {
  ASSERT_TRUE(run<PartitionReconciler>());
  auto moved = host->disks.disks.extract("/dev/vdb");
  moved.key() = "/dev/vdc";
  moved.mapped().partitions = {"/dev/vdc1"};
  host->disks.disks.insert(std::move(moved));
  EXPECT_EQ(error_text(run<PartitionReconciler>()), "");
}

TEST_F(PartitionTest, RunsPartxIfTheKernelDoesNotRereadTheTable) {
  host->disks.parses_partitions = false;
  ASSERT_TRUE(run<PartitionReconciler>());
  EXPECT_EQ(host->changes()[3], "partx --add /dev/vdb");
}

TEST_F(PartitionTest, UsesGptBeyondTwoTebibytes) {
  disk().content.size = gib(3072);
  ASSERT_TRUE(run<PartitionReconciler>());
  EXPECT_THAT(disk().table, AllOf(HasSubstr("label: gpt"), HasSubstr("size= 6442446848"),
                                  HasSubstr("E6D6D379-F507-44C2-A23C-238F2A3DF928")));
}

TEST_F(PartitionTest, UsesTheLogicalSectorSize) {
  Claim claim;
  claim.size = gib(3072);
  const Plan small = plan_for(claim, Bytes{512});
  const Plan large = plan_for(claim, kib(4));
  EXPECT_TRUE(small.gpt);
  EXPECT_FALSE(large.gpt);
  EXPECT_EQ(large.partition.start, 256);
  EXPECT_EQ(large.partition.size, gib(3072).count / 4096 - 256);
}

TEST_F(PartitionTest, ConvergesAfterAnyPowerCut) {
  EXPECT_GT(check_power_cuts<PartitionReconciler>(context), 20);
  EXPECT_GT(check_power_cuts<PartitionReconciler>(
                context, [](fakes::FakeHost& bare) { bare.disks.parses_partitions = false; }),
            20);
  EXPECT_GT(
      check_power_cuts<PartitionReconciler>(
          context,
          [](fakes::FakeHost& bare) { bare.disks.disks["/dev/vdb"].content.size = gib(3072); }),
      20);
}

TEST_F(PartitionTest, NamesTheStepWhenAToolHangs) {
  host->hang("sfdisk");
  EXPECT_THAT(error_text(run<PartitionReconciler>()), HasSubstr("sfdisk timed out"));
  EXPECT_EQ(disk().writes, 0);
}

TEST_F(PartitionTest, RejectsAMalformedClaim) {
  host->files.put(kClaimPath, "  Please report this bug.");
  const auto outcome = run<PartitionReconciler>();
  ASSERT_FALSE(outcome);
  EXPECT_EQ(outcome.error().code, Code::Corrupt);
  EXPECT_EQ(disk().writes, 0);
}

TEST(PartitionFacts, ParsesOldAndNewDumpFormats) {
  const auto old = parse_table(
      "# partition table of /dev/vdb\nunit: sectors\n\n"
      "/dev/vdb1 : start=     2048, size= 26213376, Id=8e\n"
      "/dev/vdb2 : start=        0, size=        0, Id= 0\n");
  const auto modern = parse_table(
      "label: dos\nlabel-id: 0x5fb0d6c9\ndevice: /dev/vdb\nunit: sectors\nsector-size: 512\n\n"
      "/dev/vdb1 : start=        2048, size=    26213376, type=8e\n");
  EXPECT_EQ(old.partitions, modern.partitions);
  EXPECT_EQ(modern.id, "0x5fb0d6c9");
  EXPECT_THAT(parse_table("  Please report this bug.").partitions, IsEmpty());
}

}  // namespace partition_test
}  // namespace skep::agent::partition
