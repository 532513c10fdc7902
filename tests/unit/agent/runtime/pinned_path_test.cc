#include "agent/runtime/executor/pinned_path.h"

#include <gtest/gtest.h>
#include <sys/stat.h>

#include <filesystem>

#include "agent/clients/service_users.h"
#include "agent/runtime/executor/files.h"
#include "agent/runtime/executor/sql.h"
#include "common/files.h"
#include "common/reasons/host.h"
#include "tests/support/temp_directory.h"

namespace skep::agent::executor {
namespace pinned_path_test {

namespace fs = std::filesystem;

ReasonCode reason_of(const auto& result) {
  return result ? Reason::None : result.error().reason;
}

class PinnedPathTest : public testing::Test {
 protected:
  void SetUp() override {
    if (!make({.path = root / "data", .owner = kDatabaseUser})) GTEST_SKIP() << "needs root";
    ASSERT_TRUE(replace({.path = secret, .text = "secret"}));
  }

  test::TempDirectory root;
  std::string secret = root / "etc/shadow";
  std::string file = root / "data/file";
};

TEST_F(PinnedPathTest, OrdinaryFilesWorkEvenBehindALinkOfRoot) {
  fs::create_symlink(root / "data", root / "moved");
  const std::string path = root / "moved/file";
  ASSERT_TRUE(replace({.path = path, .text = "text"}));
  EXPECT_EQ(read({path}).value().text, "text");
  EXPECT_EQ(list({root / "moved"}).value().names->size(), 1U);
  ASSERT_TRUE(remove(RemoveFile{.path = path}));
  EXPECT_FALSE(read({path}).value().text);
  EXPECT_FALSE(list({path}).value().names);
}

TEST_F(PinnedPathTest, ALinkIsReplacedButNotFollowed) {
  fs::create_symlink(secret, file);
  EXPECT_EQ(reason_of(read({file})), Reason::UnsafePath);
  EXPECT_EQ(reason_of(Sql().run(RunSql{.socket = file})), Reason::UnsafePath);
  ASSERT_TRUE(replace({.path = file, .text = "text"}));
  EXPECT_EQ(read({secret}).value().text, "secret");
}

TEST_F(PinnedPathTest, NoEffectPassesThroughALinkedDirectory) {
  fs::create_symlink(root / "etc", file);
  EXPECT_EQ(reason_of(list({file})), Reason::UnsafePath);
  EXPECT_EQ(reason_of(read({file + "/shadow"})), Reason::UnsafePath);
  EXPECT_EQ(reason_of(replace({.path = file + "/shadow"})), Reason::UnsafePath);
  EXPECT_EQ(reason_of(remove(RemoveFile{.path = file + "/shadow"})), Reason::UnsafePath);
  EXPECT_FALSE(make({.path = file, .owner = kDatabaseUser}));
}

TEST_F(PinnedPathTest, RefusesAHardLinkToAFileOfRoot) {
  fs::create_hard_link(secret, file);
  EXPECT_EQ(reason_of(read({file})), Reason::UnsafePath);
}

TEST_F(PinnedPathTest, ASwapAfterTheCheckHasNoEffect) {
  ASSERT_TRUE(replace({.path = file, .text = "text"}));
  const auto path = PinnedPath::open(file);
  ASSERT_TRUE(path);
  fs::remove(file);
  fs::create_symlink(secret, file);
  EXPECT_EQ(read_file(path->get()).value(), "text");
}

TEST_F(PinnedPathTest, NamesAFifoWithoutBlocking) {
  ASSERT_EQ(::mkfifo(file.c_str(), 0600), 0);
  const auto result = read({file});
  ASSERT_FALSE(result);
  EXPECT_EQ(result.error().message, file + ": not a regular file");
}

}  // namespace pinned_path_test
}  // namespace skep::agent::executor
