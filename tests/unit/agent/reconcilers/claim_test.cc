#include <gtest/gtest.h>

#include "agent/reconcilers/shared/disk_claim.h"
#include "agent/reconcilers/shared/marked_block.h"

namespace skep::agent {
namespace claim_test {

Claim some_claim() {
  Claim claim;
  claim.cluster = ClusterId("c1");
  claim.node = NodeId("sw1");
  claim.bus = "pci-0000:00:05.0";
  claim.serial = "SK-0001";
  claim.size = gib(8);
  claim.steps = {{"docker", Progress::Done}, {"mysql", Progress::Started}};
  return claim;
}

TEST(Claim, RoundTrips) {
  auto claim = some_claim();
  claim.layout = protocol::Layout::Plain;
  claim.file_system = protocol::FileSystem::Xfs;
  claim.approved = true;
  claim.random = true;
  claim.table_id = "5c1e0a7b";
  const auto read = decode_claim(encode_claim(claim));
  ASSERT_TRUE(read) << read.error().message;
  EXPECT_EQ(*read, claim);
}

TEST(Claim, FindsADiskWithoutASerialNumberAfterItHasMoved) {
  Claim lvm = some_claim();
  lvm.serial = "";
  Claim plain = lvm;
  lvm.table_id = "5c1e0a7b";
  plain.layout = protocol::Layout::Plain;
  plain.steps = {{"disk", Progress::Done}};
  for (const auto& [claim, id] :
       {std::pair(lvm, lvm.table_id), std::pair(plain, planned_volumes(plain, "").front().uuid)}) {
    // Another disk of the same size has taken its place.
    std::vector<Disk> disks{
        {.device = "/dev/sdb", .bus = claim.bus, .size = claim.size},
        {.device = "/dev/sdc", .bus = "other", .size = claim.size, .signatures = {{.uuid = id}}}};
    EXPECT_EQ(claimed_disk(claim, disks), &disks[1]);
    disks[0].signatures = disks[1].signatures;
    EXPECT_EQ(claimed_disk(claim, disks), disks.data()) << "the other one is a clone";
    disks[1].signatures = {{.uuid = "foreign"}};
    EXPECT_FALSE(is_claimed(claim, disks[1]));
  }
}

TEST(Claim, RejectsMalformedText) {
  for (const char* text :
       {"", "{", "[]", "null", "{\"format\": 3}", "{\"format\": 2}", "{\"claim\": 1}",
        R"({"format":2,"cluster":3,"node":"a","bus":"","serial":"","size":1})",
        R"({"format":2,"cluster":"c","node":"a","bus":"","serial":"","size":-1})"}) {
    const auto read = decode_claim(text);
    ASSERT_FALSE(read) << text;
    EXPECT_EQ(read.error().code, Code::Corrupt) << text;
  }
}

TEST(Claim, RefusesAStepWithAnUnknownProgress) {
  auto text = encode_claim(some_claim());
  text.replace(text.find("started"), 7, "maybe");
  EXPECT_FALSE(decode_claim(text));
}

TEST(Claim, MatchesBySerialAndSizeOnAnyBus) {
  Disk disk{.device = "/dev/vdc", .serial = "SK-0001", .bus = "elsewhere", .size = gib(8)};
  EXPECT_TRUE(is_claimed(some_claim(), disk));
  disk.size = gib(7);
  EXPECT_FALSE(is_claimed(some_claim(), disk));
  disk.size = gib(8);
  disk.serial = "SK-0002";
  EXPECT_FALSE(is_claimed(some_claim(), disk));
}

TEST(Claim, MatchesAnEnlargedDiskOnceAStepIsDone) {
  auto claim = some_claim();
  const Disk disk{.device = "/dev/vdb", .serial = "SK-0001", .bus = claim.bus, .size = gib(9)};
  claim.steps = {{kPartitionStep, Progress::Started}};
  EXPECT_FALSE(is_claimed(claim, disk));
  claim.steps = {{kPartitionStep, Progress::Done}};
  EXPECT_TRUE(is_claimed(claim, disk));
}

TEST(Claim, PrefersTheExactSizeAmongDisksWithOneSerial) {
  auto claim = some_claim();
  claim.steps = {{kPartitionStep, Progress::Done}};
  const Disk larger{.device = "/dev/nvme0n1", .serial = "SK-0001", .size = gib(9)};
  const Disk own{.device = "/dev/nvme0n2", .serial = "SK-0001", .size = gib(8)};
  const std::vector<Disk> both{larger, own};
  EXPECT_EQ(claimed_disk(claim, both), &both[1]);
  const std::vector<Disk> grown{larger};
  EXPECT_EQ(claimed_disk(claim, grown), grown.data());
}

TEST(Claim, DistinguishesIdenticalDisksByBusPath) {
  const auto claim = some_claim();
  const std::vector<Disk> both{
      {.device = "/dev/nvme0n1", .serial = "SK-0001", .bus = "elsewhere", .size = gib(8)},
      {.device = "/dev/nvme0n2", .serial = "SK-0001", .bus = claim.bus, .size = gib(8)}};
  EXPECT_EQ(claimed_disk(claim, both), &both[1]);
}

TEST(Claim, MatchesADiskWithoutSerialByBusPath) {
  auto claim = some_claim();
  claim.serial.clear();
  Disk disk{.device = "/dev/vdb", .bus = claim.bus, .size = gib(8)};
  EXPECT_TRUE(is_claimed(claim, disk));
  disk.bus = "elsewhere";
  EXPECT_FALSE(is_claimed(claim, disk));
}

TEST(Claim, PlannedUuidsAreDeterministicAndDistinct) {
  const auto uuid = [](const char* cluster, const char* node, const char* step) {
    return planned_uuid(ClusterId(cluster), NodeId(node), step);
  };
  EXPECT_EQ(uuid("c1", "sw1", "docker"), uuid("c1", "sw1", "docker"));
  EXPECT_NE(uuid("c1", "sw1", "docker"), uuid("c1", "sw1", "mysql"));
  EXPECT_NE(uuid("c1", "sw1", "docker"), uuid("c1", "sw2", "docker"));
  EXPECT_NE(uuid("c1", "sw1", "docker"), uuid("c2", "sw1", "docker"));
  EXPECT_EQ(uuid("c1", "sw1", "docker").size(), 36U);
  EXPECT_EQ(uuid("c1", "sw1", "docker")[14], '8');
}

TEST(Claim, NamesPartitionsAsTheKernelDoes) {
  EXPECT_EQ(first_partition("/dev/vdb"), "/dev/vdb1");
  EXPECT_EQ(first_partition("/dev/nvme0n1"), "/dev/nvme0n1p1");
}

TEST(MarkedBlock, PreservesOtherLines) {
  const std::string text = with_block("one\ntwo\n", {"ours"});
  EXPECT_EQ(text, "one\ntwo\n# skep: begin\nours\n# skep: end\n");
  EXPECT_EQ(with_block(text, {"ours"}), text);
  EXPECT_EQ(with_block(text + "three\n", {}), "one\ntwo\nthree\n# skep: begin\n# skep: end\n");
  EXPECT_EQ(without_block(text), "one\ntwo\n");
}

TEST(MarkedBlock, UnterminatedBlockRemovesOnlyTheMarker) {
  EXPECT_EQ(without_block("a\n# skep: begin\nb"), "a\nb\n");
}

}  // namespace claim_test
}  // namespace skep::agent
