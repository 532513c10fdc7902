// Tests for creating a local machine's data disk.

#include "coordinator/providers/local/disk.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "common/files.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator::local {
namespace disk_test {

TEST(Disk, ResizesEmptyFileLeftByInterruptedCall) {
  const test::TempDirectory directory;
  const std::string path = directory / "disk.img";
  ASSERT_TRUE(replace_file(path, ""));

  ASSERT_TRUE(ensure_disk(path, mib(64)));

  EXPECT_EQ(std::filesystem::file_size(path), mib(64).count);
}

TEST(Disk, LeavesNonEmptyFileUnchanged) {
  const test::TempDirectory directory;
  const std::string path = directory / "disk.img";
  ASSERT_TRUE(replace_file(path, "rows"));

  ASSERT_TRUE(ensure_disk(path, mib(64)));

  EXPECT_EQ(read_file(path)->value_or(""), "rows");
}

}  // namespace disk_test
}  // namespace skep::coordinator::local
