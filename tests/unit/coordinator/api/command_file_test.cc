#include "coordinator/api/control/command_file.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/reasons/commands.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator {
namespace command_file_test {

TEST(CommandFileTest, TellsARunningCommandFromAFinishedAndADeadOne) {
  const test::TempDirectory directory;
  auto running = CommandFile::create(directory.path(), "running").value();
  running.set_activity(std::string(1'000, '"'));
  CommandFile::create(directory.path(), "dead")->set_activity("loading");
  CommandFile::create(directory.path(), "done")->finish({});
  CommandFile::create(directory.path(), "failed")
      ->finish(Error{Code::Invalid, "secret", Reason::ImportFailed});

  const CommandReports reports = read_command_reports(directory.path());
  EXPECT_TRUE(reports.at("running").running);
  EXPECT_THAT(reports.at("running").activity, testing::StartsWith("\"\""));
  EXPECT_FALSE(reports.at("dead").running || reports.at("dead").ended);
  EXPECT_TRUE(reports.at("done").succeeded);
  EXPECT_FALSE(reports.at("failed").succeeded);
  EXPECT_EQ(reports.at("failed").reason, Reason::ImportFailed);

  remove_command_files(directory.path(), {"done"});
  EXPECT_THAT(read_command_reports(directory.path()),
              testing::ElementsAre(testing::Key("done"), testing::Key("running")));
}

}  // namespace command_file_test
}  // namespace skep::coordinator
