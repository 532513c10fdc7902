#include "agent/runtime/executor/files.h"

#include <gtest/gtest.h>
#include <sys/stat.h>

#include "common/files.h"
#include "tests/support/temp_directory.h"

namespace skep::agent::executor {
namespace files_test {

TEST(ExecutorFiles, ReplacingAFileNeverWidensItsPermissions) {
  const test::TempDirectory directory;
  const auto mode_of = [](const std::string& path) {
    struct stat info {};
    EXPECT_EQ(::stat(path.c_str(), &info), 0);
    return info.st_mode & 0777U;
  };
  ASSERT_TRUE(replace_file(directory / "yum.conf", "[main]\nproxy_password=x\n", 0600));

  ASSERT_TRUE(replace({.path = directory / "yum.conf", .text = "[main]\nexclude=a\n"}));
  ASSERT_TRUE(replace({.path = directory / "new", .text = ""}));

  EXPECT_EQ(mode_of(directory / "yum.conf"), 0600U);
  EXPECT_EQ(mode_of(directory / "new"), 0644U);
}

}  // namespace files_test
}  // namespace skep::agent::executor
