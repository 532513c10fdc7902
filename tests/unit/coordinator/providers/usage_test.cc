#include "coordinator/providers/usage.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "common/files.h"
#include "common/processes.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator {
namespace usage_test {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::Optional;

TEST(UsageTest, ReportsUnusedOnlyForCompleteOutput) {
  EXPECT_THAT(parse_usage("end-of-report\n"), Optional(IsEmpty()));
  for (const char* truncated :
       {"", "\n", "end-of", "end-of-report", "a claimed disk\n", "end-of-report\nmore\n"}) {
    EXPECT_FALSE(parse_usage(truncated)) << truncated;
  }
}

TEST(UsageTest, RemovesDuplicateFindings) {
  EXPECT_THAT(parse_usage("an agent\na claimed disk\na claimed disk\nend-of-report\n"),
              Optional(ElementsAre("an agent", "a claimed disk")));
}

TEST(UsageTest, QuotesDataPath) {
  EXPECT_THAT(usage_script("/srv/it's"), HasSubstr("mysql='/srv/it'\\''s'\n"));
}

class UsageScriptTest : public testing::Test {
 protected:
  std::vector<std::string> inspect() {
    const auto result = run({.argv = {"sh", "-s"}, .input = usage_script(directory.path())});
    EXPECT_TRUE(result);
    const auto findings = parse_usage(result->out);
    EXPECT_TRUE(findings) << result->out;
    return findings.value_or(std::vector<std::string>{});
  }
  test::TempDirectory directory;
};

TEST_F(UsageScriptTest, FindsDatabaseInConfiguredPath) {
  EXPECT_THAT(inspect(), Not(Contains("a database")));
  std::filesystem::create_directory(directory / "data");
  ASSERT_TRUE(replace_file(directory / "data/grastate.dat", "# GALERA saved state\n"));
  EXPECT_THAT(inspect(), Contains("a database"));
}

}  // namespace usage_test
}  // namespace skep::coordinator
