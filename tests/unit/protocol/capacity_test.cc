#include "protocol/spec/capacity.h"

#include <gtest/gtest.h>

namespace skep::protocol {
namespace {

class CapacityTest : public testing::Test {
 protected:
  NodeSpec spec{.node = NodeId("sw1"), .peers = {{.node = NodeId("sw1")}}};

  CheckStatus memory(Bytes size) const { return check_memory(spec, {.memory = size}).status; }
  CheckStatus disk(Bytes size, Layout layout, Bytes ram = gib(2)) const {
    return check_disk_size(spec, {.memory = ram}, size, layout).status;
  }
};

TEST_F(CapacityTest, MemoryMustHoldTheBufferPoolAndTheServices) {
  EXPECT_EQ(memory(mib(512)), CheckStatus::Fail);
  EXPECT_EQ(memory(gib(1)), CheckStatus::Warn);
  EXPECT_EQ(memory(gib(2)), CheckStatus::Pass);
  spec.galera.settings = {"innodb_buffer_pool_size=4G"};
  EXPECT_EQ(memory(gib(4)), CheckStatus::Fail);
  spec.peers[0].arbitrator = true;
  EXPECT_EQ(memory(gib(1)), CheckStatus::Pass);
}

TEST_F(CapacityTest, RedoLogAndGcacheMustFit) {
  EXPECT_EQ(disk(gib(8), Layout::Lvm), CheckStatus::Pass);
  EXPECT_EQ(disk(gib(8), Layout::Lvm, gib(64)), CheckStatus::Fail);
  spec.galera.gcache = gib(4);
  EXPECT_EQ(disk(gib(8), Layout::Lvm), CheckStatus::Fail);
  EXPECT_EQ(disk(gib(8), Layout::Plain), CheckStatus::Pass);
  spec.galera.settings = {"innodb_log_file_size=4G"};
  EXPECT_EQ(disk(gib(8), Layout::Plain), CheckStatus::Fail);
}

TEST_F(CapacityTest, WarnsIfDockersDefaultShareWastesALargeDisk) {
  EXPECT_EQ(disk(gib(1024), Layout::Lvm), CheckStatus::Warn);
  EXPECT_EQ(disk(gib(1024), Layout::Plain), CheckStatus::Pass);
  spec.disk.docker = gib(200);
  EXPECT_EQ(disk(gib(1024), Layout::Lvm), CheckStatus::Pass);
}

TEST_F(CapacityTest, FixedVolumesMustFitAndLeaveSpaceForImages) {
  spec.disk.mysql = gib(8);
  EXPECT_EQ(disk(gib(8), Layout::Lvm), CheckStatus::Fail);
  EXPECT_EQ(disk(mib(8'400), Layout::Lvm), CheckStatus::Fail);
  EXPECT_EQ(disk(gib(10), Layout::Lvm), CheckStatus::Pass);
}

}  // namespace
}  // namespace skep::protocol
