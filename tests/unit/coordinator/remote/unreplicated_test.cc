#include "coordinator/remote/unreplicated.h"

#include <gmock/gmock.h>

#include <filesystem>

#include "common/files.h"
#include "common/reasons/backup.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator {
namespace unreplicated_test {

using testing::ElementsAre;
using testing::IsEmpty;

class UnreplicatedTest : public testing::Test {
 protected:
  Result<std::uint64_t> save(const std::string& script) const {
    return save_unreplicated({"sh", "-c", script}, Machine{}, path);
  }
  std::vector<std::string> files() const { return **list_directory(directory.path()); }

  const std::string report = R"(echo '{"transactions":2}' >&2)";
  const test::TempDirectory directory;
  const std::string path = directory / "lost.sql";
};

TEST_F(UnreplicatedTest, SavesAllOutputInAPrivateFile) {
  const auto count = save("head -c 3000000 /dev/zero; echo warning >&2; " + report);
  ASSERT_TRUE(count) << count.error().message;
  EXPECT_EQ(*count, 2U);
  EXPECT_EQ(std::filesystem::file_size(path), 3'000'000U);
  using std::filesystem::perms;
  EXPECT_EQ(std::filesystem::status(path).permissions(), perms::owner_read | perms::owner_write);
  EXPECT_THAT(files(), ElementsAre("lost.sql"));
}

TEST_F(UnreplicatedTest, LeavesNothingAfterAFailure) {
  EXPECT_FALSE(save("echo part; " + report + "; exit 1"));
  EXPECT_FALSE(save("echo part"));
  const auto gap = save(R"(echo '{"error":{"reason":"BinlogGap"}}' >&2; exit 1)");
  ASSERT_FALSE(gap);
  EXPECT_EQ(gap.error().reason, Reason::BinlogGap);
  EXPECT_THAT(files(), IsEmpty());
}

TEST_F(UnreplicatedTest, NeverReplacesAFile) {
  ASSERT_TRUE(replace_file(path, "earlier"));
  EXPECT_FALSE(save("echo later; " + report));
  EXPECT_EQ(*read_required_file(path), "earlier");
  EXPECT_THAT(files(), ElementsAre("lost.sql"));
}

}  // namespace unreplicated_test
}  // namespace skep::coordinator
