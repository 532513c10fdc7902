// Tests disk inspection on a real loop device that has a second name, like a container's disk.

#include "agent/runtime/executor/disks.h"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>

#include "agent/reconcilers/storage/partition/decide.h"
#include "agent/runtime/executor/block_device.h"
#include "common/descriptor.h"
#include "common/files.h"
#include "common/processes.h"
#include "tests/support/temp_directory.h"

namespace skep::agent::executor {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::Field;
using testing::IsEmpty;
using testing::StartsWith;

constexpr off_t kSize = 200 << 20;

std::string tool(std::vector<std::string> argv) {
  const auto result = run({std::move(argv)});
  EXPECT_TRUE(result) << result.error().message;
  EXPECT_EQ(result->status, 0) << result->err;
  return result->out.substr(0, result->out.find('\n'));
}

class DisksTest : public testing::Test {
 protected:
  void SetUp() override {
    if (::geteuid() != 0) GTEST_SKIP() << "needs root";
    // A private mount namespace hides the test's mounts and removes them on exit.
    ASSERT_EQ(::unshare(CLONE_NEWNS), 0);
    ASSERT_EQ(::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr), 0);
    const Descriptor file(::open((directory / "disk").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
    ASSERT_EQ(::ftruncate(file.get(), kSize), 0);
    loop = tool({"losetup", "--find", "--show", directory / "disk"});
    struct stat info {};
    ASSERT_EQ(::stat(loop.c_str(), &info), 0);
    number = info.st_rdev;
    ASSERT_EQ(::mknod(device.c_str(), S_IFBLK | 0600, number), 0);
  }

  void TearDown() override {
    ::umount2((directory / "mnt").c_str(), MNT_DETACH);
    ::unlink(device.c_str());
    if (!loop.empty()) tool({"losetup", "--detach", loop});
  }

  Disk observe() {
    const auto disks = list_disks();
    EXPECT_TRUE(disks) << disks.error().message;
    const auto pos = std::find_if(disks->disks.begin(), disks->disks.end(),
                                  [this](const Disk& disk) { return disk.device == device; });
    EXPECT_NE(pos, disks->disks.end());
    return pos == disks->disks.end() ? Disk{} : *pos;
  }

  void write_at(off_t offset, const std::string& bytes) {
    const Descriptor opened(::open(device.c_str(), O_WRONLY | O_CLOEXEC));
    ASSERT_EQ(::pwrite(opened.get(), bytes.data(), bytes.size(), offset),
              static_cast<ssize_t>(bytes.size()));
    ASSERT_EQ(::fsync(opened.get()), 0);
  }

  test::TempDirectory directory;
  std::string device = "/dev/skepvd" + std::to_string(::getpid());
  std::string loop;
  dev_t number = 0;
};

TEST_F(DisksTest, ReportsAnEmptyDisk) {
  const Disk disk = observe();

  EXPECT_EQ(disk.size.count, static_cast<std::uint64_t>(kSize));
  EXPECT_EQ(disk.bus, "node " + device.substr(5));
  EXPECT_THAT(disk.signatures, IsEmpty());
  EXPECT_THAT(disk.partitions, IsEmpty());
  EXPECT_FALSE(disk.in_use);
  EXPECT_FALSE(disk.read_only);
  EXPECT_EQ(probe_disk(device)->first_nonzero, std::nullopt);
}

TEST_F(DisksTest, IgnoresDevicesNamedLoop) {
  const auto disks = list_disks();
  ASSERT_TRUE(disks);
  for (const auto& disk : disks->disks) {
    EXPECT_THAT(disk.device, testing::Not(StartsWith("/dev/loop")));
  }
}

TEST_F(DisksTest, FindsTheSerialNumberInDevDiskById) {
  ASSERT_TRUE(make_directory("/dev/disk/by-id"));
  ASSERT_EQ(::mount("none", "/dev/disk/by-id", "tmpfs", 0, nullptr), 0);
  ASSERT_EQ(::mknod("/dev/disk/by-id/virtio-skep0042", S_IFBLK | 0600, number), 0);

  EXPECT_EQ(observe().serial, "skep0042");
  ::umount2("/dev/disk/by-id", MNT_DETACH);
}

TEST_F(DisksTest, ReportsAFileSystemAndWhetherItIsMounted) {
  tool({"mkfs.ext4", "-q", "-L", "backup", device});

  EXPECT_THAT(observe().signatures,
              ElementsAre(AllOf(Field(&Signature::type, "ext4"), Field(&Signature::label, "backup"),
                                Field(&Signature::uuid, testing::Not(IsEmpty())))));
  EXPECT_FALSE(observe().in_use);
  ASSERT_TRUE(make_directory(directory / "mnt"));
  ASSERT_EQ(::mount(device.c_str(), (directory / "mnt").c_str(), "ext4", 0, nullptr), 0);
  EXPECT_TRUE(observe().in_use);
}

TEST_F(DisksTest, ReportsEverySignature) {
  tool({"mkswap", "-q", device});
  write_at(510, "\x55\xaa");
  // An MBR entry for a partition that starts at 1 MiB, as fdisk writes it.
  write_at(446, std::string("\0\0\2\0\x83\xff\xff\xff\0\x08\0\0\0\x08\0\0", 16));

  const auto signatures = observe().signatures;

  EXPECT_THAT(signatures,
              testing::Contains(AllOf(Field(&Signature::type, "swap"),
                                      Field(&Signature::uuid, testing::Not(IsEmpty())))));
  EXPECT_THAT(signatures, testing::Contains(Signature{.type = "dos", .partition_table = true}));
}

TEST_F(DisksTest, FindsANonzeroByteInTheScannedRanges) {
  constexpr std::uint64_t kLast = static_cast<std::uint64_t>(kSize) - 1;
  write_at(static_cast<off_t>(kLast), "x");
  EXPECT_EQ(probe_disk(device)->first_nonzero, kLast);

  constexpr std::uint64_t kStep = (static_cast<std::uint64_t>(kSize) - (64U << 10U)) / 1024;
  write_at(static_cast<off_t>(kLast), std::string(1, '\0'));
  write_at(static_cast<off_t>(500 * kStep + 7), "x");
  EXPECT_EQ(probe_disk(device)->first_nonzero, 500 * kStep + 7);
}

/// NVMe disks in bare-metal servers often have 4 KiB sectors.
TEST_F(DisksTest, PartitionPlanWorksWithLargeSectors) {
  tool({"losetup", "--sector-size", "4096", loop});
  const Disk disk = observe();
  EXPECT_EQ(disk.sector, kib(4));
  Claim claim;
  claim.size = disk.size;
  const partition::Plan plan = partition::plan_for(claim, disk.sector);

  const auto created =
      run({.argv = {"sfdisk", "--no-reread", loop}, .input = script_for(plan, loop)});

  EXPECT_EQ(created->status, 0) << created->err;
  const auto dump = run({.argv = {"sfdisk", "--dump", loop}});
  EXPECT_THAT(partition::parse_table(dump->out).partitions, ElementsAre(plan.partition))
      << dump->out;
}

TEST_F(DisksTest, ReportsAMissingDisk) {
  EXPECT_EQ(probe_disk("/dev/skepnone").error().code, Code::NotFound);
  EXPECT_EQ(probe_disk("/dev/null").error().code, Code::NotFound);
}

}  // namespace
}  // namespace skep::agent::executor
