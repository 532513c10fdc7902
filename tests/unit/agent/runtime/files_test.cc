#include "agent/runtime/executor/files.h"

#include <gtest/gtest.h>
#include <sys/stat.h>

#include "common/files.h"
#include "tests/support/temp_folder.h"

namespace skep::agent::executor {
namespace files_test {

TEST(ExecutorFiles, WhatOthersCouldNotReadStaysClosedToThem) {
  const test::TempFolder folder;
  const auto mode_of = [](const std::string& path) {
    struct stat seen {};
    EXPECT_EQ(::stat(path.c_str(), &seen), 0);
    return seen.st_mode & 0777U;
  };
  ASSERT_TRUE(replace_file(folder / "yum.conf", "[main]\nproxy_password=x\n", 0600));

  ASSERT_TRUE(replace({.path = folder / "yum.conf", .text = "[main]\nexclude=a\n"}));
  ASSERT_TRUE(replace({.path = folder / "new", .text = ""}));

  EXPECT_EQ(mode_of(folder / "yum.conf"), 0600U);
  EXPECT_EQ(mode_of(folder / "new"), 0644U);
}

}  // namespace files_test
}  // namespace skep::agent::executor
