// Tests for reading the build ID from an agent bundle.

#include "coordinator/ssh/bundle.h"

#include <gtest/gtest.h>

#include "coordinator/providers/local/first_boot.h"

namespace skep::coordinator::install {
namespace bundle_test {

ReadAt reader(const std::string& archive) {
  return [archive](std::uint64_t offset, std::size_t size) {
    return offset < archive.size() ? archive.substr(static_cast<std::size_t>(offset), size) : "";
  };
}

const std::string kArchive =
    local::make_tar({{.path = "./bin/skep-agent", .text = std::string(1300, 'x')},
                     {.path = "./build-id", .text = "abc123\n"},
                     {.path = "./share/x", .text = "y"}});

TEST(Bundle, FindsBuildIdAfterOtherFiles) {
  const auto id = find_build_id(reader(kArchive));

  ASSERT_TRUE(id);
  EXPECT_EQ(*id, "abc123");
}

TEST(Bundle, RejectsArchiveWithoutBuildId) {
  const std::string other = local::make_tar({{.path = "./bin/skep-agent", .text = "x"}});

  EXPECT_EQ(find_build_id(reader(other)).error().code, Code::Corrupt);
  EXPECT_EQ(find_build_id(reader("")).error().code, Code::Corrupt);
  EXPECT_EQ(find_build_id(reader(std::string(2048, 'z'))).error().code, Code::Corrupt);
}

TEST(Bundle, RejectsTruncatedArchive) {
  for (std::size_t size = 0; size < 2048 + 512; size += 100) {
    EXPECT_FALSE(find_build_id(reader(kArchive.substr(0, size)))) << size;
  }
}

TEST(Bundle, ExplainsHowToBuildMissingBundle) {
  const auto id = read_build_id("/nonexistent/opt-skep.tar");

  ASSERT_FALSE(id);
  EXPECT_EQ(id.error().code, Code::Refused);
  EXPECT_NE(id.error().message.find("packaging/bundle"), std::string::npos);
}

}  // namespace bundle_test
}  // namespace skep::coordinator::install
