#include "agent/reconcilers/host/packages/docker_packages.h"
#include "agent/reconcilers/storage/driver/reconciler.h"
#include "agent/reconcilers/storage/filesystem/reconciler.h"
#include "agent/reconcilers/storage/growth/reconciler.h"
#include "agent/reconcilers/storage/lvm/reconciler.h"
#include "agent/reconcilers/storage/mount/reconciler.h"
#include "agent/reconcilers/storage/partition/reconciler.h"
#include "common/reasons/storage.h"
#include "tests/support/host_fixture.h"
#include "tests/support/pass_outcome.h"

namespace skep::agent::driver {
namespace driver_test {

using protocol::StorageDriver;
using support::RefusesWith;

class DriverTest : public support::HostFixture {
 protected:
  protocol::DiskSpec& spec = context.spec.disk;

  support::Reconcilers storage() const {
    return reconcilers<partition::PartitionReconciler, lvm::LvmReconciler,
                       filesystem::FilesystemReconciler, mount::MountReconciler, DriverReconciler,
                       growth::GrowthReconciler>();
  }
  /// Prepares the disk, and stores an image as Docker would.
  void use(StorageDriver wanted) {
    spec.storage_driver = wanted;
    ASSERT_EQ(error_text(support::converge(storage(), *host)), "");
    const std::string name(protocol::to_string(in_use()));
    host->files.put("/var/lib/docker/image/" + name + "/layerdb/sha256/1f/size", "1");
    if (!pool()) return;
    host->files.put("/var/lib/docker/devicemapper/metadata/base", "{}");
    pool()->transaction = 2;
  }
  void empty_docker() {
    host->files.remove_tree("/var/lib/docker/image", false);
    host->files.remove_tree("/var/lib/docker/devicemapper", false);
  }
  std::string outcome() { return support::outcome_of(run<DriverReconciler>()); }
  StorageDriver in_use() { return driver_in_use(*decode_claim(*host->files.text(kClaimPath))); }
  std::optional<fakes::FakeDisks::Pool>& pool() { return host->disks.groups.at("skep").pool; }
  Bytes size(const std::string& volume) { return host->disks.parts.at("/dev/skep/" + volume).size; }
};

TEST_F(DriverTest, CreatesThePoolInSpiteOfPowerCuts) {
  spec.storage_driver = StorageDriver::DeviceMapper;
  const auto checked_state = [](fakes::FakeHost& machine) {
    EXPECT_TRUE(machine.disks.groups.at("skep").pool);
    return machine.durable_state();
  };
  support::cut_at_every_effect<fakes::FakeHost>(support::bare_host, storage(), checked_state);
}

TEST_F(DriverTest, PoolHasThreeQuartersOfDockersShareAndGrowsWithIt) {
  spec.docker = gib(4);
  spec.mysql = gib(2);
  use(StorageDriver::DeviceMapper);
  EXPECT_EQ(size("pool"), gib(3));
  spec.docker = gib(12);
  host->disks.disks.at("/dev/vdb").content.size = gib(20);
  ASSERT_EQ(error_text(run<growth::GrowthReconciler>()), "");
  EXPECT_EQ(size("pool"), gib(9));
  EXPECT_EQ(size("docker"), gib(3));
  EXPECT_EQ(size("mysql"), gib(2));
}

TEST_F(DriverTest, EmptiesThePoolOnlyAfterDockersDirectory) {
  use(StorageDriver::DeviceMapper);
  const Bytes original = size("pool");
  pool()->active = false;
  EXPECT_EQ(outcome(), "");
  EXPECT_TRUE(pool()->active);
  EXPECT_EQ(pool()->transaction, 2U);
  empty_docker();
  EXPECT_EQ(outcome(), "");
  EXPECT_EQ(pool()->transaction, 0U);
  EXPECT_EQ(size("pool"), original);
}

TEST_F(DriverTest, UnmountedVolumeDoesNotCountAsEmpty) {
  use(StorageDriver::DeviceMapper);
  host->files.unmount("/var/lib/docker");
  EXPECT_THAT(outcome(), support::FailsWith(Reason::VolumeNotMounted));
  EXPECT_EQ(pool()->transaction, 2U);
}

TEST_F(DriverTest, RefusesALostPoolUntilARebuild) {
  use(StorageDriver::DeviceMapper);
  ASSERT_TRUE(host->execute(RunTool{.argv = {"lvremove", "--yes", "skep/pool"}}));
  EXPECT_THAT(outcome(), RefusesWith(Reason::ThinPoolLost, "skep rebuild"));
  empty_docker();
  EXPECT_EQ(outcome(), "");
}

TEST_F(DriverTest, SwitchesOnlyOnceNothingWouldBeHidden) {
  use(StorageDriver::Automatic);
  spec.storage_driver = StorageDriver::Overlay2;
  EXPECT_THAT(outcome(), RefusesWith(Reason::StorageDriverPending, "skep rebuild"));
  EXPECT_EQ(in_use(), StorageDriver::Btrfs);
  empty_docker();
  EXPECT_EQ(outcome(), "");
  spec.storage_driver = StorageDriver::Automatic;
  EXPECT_EQ(outcome(), "");
  EXPECT_EQ(in_use(), StorageDriver::Overlay2);
}

TEST_F(DriverTest, AnotherLayoutNeedsANewDisk) {
  using enum StorageDriver;
  spec.file_system = protocol::FileSystem::Xfs;
  for (const auto& [from, to] :
       {std::pair{Overlay2, Btrfs}, {Overlay2, DeviceMapper}, {DeviceMapper, Overlay2}}) {
    host = support::bare_host();
    use(from);
    empty_docker();
    spec.storage_driver = to;
    EXPECT_THAT(outcome(), RefusesWith(Reason::StorageDriverNeedsNewDisk, "skep replace sw1"));
    EXPECT_EQ(in_use(), from);
  }
}

TEST_F(DriverTest, NodeWithAPoolGetsNoDocker25WhateverTheSpecSays) {
  use(StorageDriver::DeviceMapper);
  const packages::Facts facts{.files = {{kClaimPath, *host->files.text(kClaimPath)}}};
  EXPECT_TRUE(packages::check_driver_support(facts, {}, "24.0.9"));
  EXPECT_FALSE(packages::check_driver_support(facts, {}, "25"));
  EXPECT_FALSE(packages::check_driver_support({}, {.thin_pool = true}, "25"));
  EXPECT_TRUE(packages::check_driver_support({}, {}, "25"));
}

}  // namespace driver_test
}  // namespace skep::agent::driver
