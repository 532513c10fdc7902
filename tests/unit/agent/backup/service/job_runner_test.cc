#include "agent/backup/service/job_runner.h"

#include <gtest/gtest.h>

#include <climits>
#include <thread>

#include "common/files.h"
#include "common/reasons/backup.h"
#include "tests/support/temp_directory.h"

namespace skep::backup {
namespace job_runner_test {

using Kind = protocol::BackupJobKind;

/// Takes the place of `skep-backup run`. The job's ID says how it behaves.
constexpr const char* kJobScript = R"(#!/bin/sh
case $(cat) in
  *endless*) echo '{"progress":{"phase":"copying"}}'; exec sleep 60 ;;
  *crashing*) kill -KILL $$ ;;
  *) echo "{\"result\":{\"backup\":\"$$\"}}" ;;
esac
)";

class JobRunnerTest : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(replace_file(directory / "bin/skep-backup", kJobScript, 0755));
  }

  void submit(const std::string& id, Kind kind = Kind::Create) {
    ASSERT_TRUE(spool.submit({.id = id, .kind = kind}));
  }

  /// Runs the jobs until this one has finished, or has reached `phase`.
  protocol::BackupJobStatus await(const std::string& id, const std::string& phase = "") {
    for (int i = 0; i < 5'000; ++i) {
      runner->poll(settings, {}, [](const FinishedJob&) {});
      auto status = spool.status(id).value();
      if (status.finished() || status.progress.phase == phase) return status;
      std::this_thread::sleep_for(Duration{2});
    }
    ADD_FAILURE() << id << " is stuck";
    return {};
  }

  test::TempDirectory directory;
  protocol::BackupSettings settings{.paths = {.bundle = directory.path(),
                                              .spool = directory / "spool",
                                              .run = directory / "run",
                                              .volume = directory.path()}};
  JobSpool spool{settings.paths};
  std::optional<JobRunner> runner{std::in_place, spool, INT_MAX};
};

TEST_F(JobRunnerTest, RunsAnIdOnce) {
  submit("a");
  const auto first = await("a");
  ASSERT_TRUE(first.result);
  submit("a");
  EXPECT_TRUE(spool.unfinished().empty());
  EXPECT_EQ(await("a"), first);
  EXPECT_FALSE(spool.submit({.id = "../a"}));
}

TEST_F(JobRunnerTest, OnlyAFlushPassesARunningJob) {
  submit("endless");
  await("endless", "copying");
  submit("second");
  submit("third", Kind::Flush);
  EXPECT_TRUE(await("third").result);
  EXPECT_EQ(spool.status("second")->progress.phase, "waiting for the running create job");
  ASSERT_TRUE(spool.cancel("endless"));
  EXPECT_EQ(await("endless").error.value().reason, Reason::BackupJobCanceled);
  EXPECT_TRUE(await("second").result);
}

TEST_F(JobRunnerTest, ARestoreCancelsAnAutomaticJob) {
  submit("auto-endless");
  await("auto-endless", "copying");
  submit("restore", Kind::Stage);
  EXPECT_TRUE(await("restore").result);
}

TEST_F(JobRunnerTest, AnyJobCancelsABackgroundTrial) {
  submit("auto-endless", Kind::Replay);
  await("auto-endless", "copying");
  submit("backup");
  EXPECT_TRUE(await("backup").result);
}

TEST_F(JobRunnerTest, ARepairPassesTheJobThatNeedsIt) {
  submit("endless");
  await("endless", "copying");
  submit("second", Kind::Repair);
  EXPECT_TRUE(await("second").result);
}

TEST_F(JobRunnerTest, ASilentJobGivesUpItsSlotWithoutWaitingForItsProcess) {
  runner.emplace(spool, /*max_silent_polls=*/3);
  submit("endless");
  EXPECT_EQ(await("endless").error.value().reason, Reason::BackupJobStalled);
  EXPECT_TRUE(runner->idle());
}

TEST_F(JobRunnerTest, AKilledJobFails) {
  submit("crashing");
  EXPECT_EQ(await("crashing").error.value().reason, Reason::BackupJobInterrupted);
}

TEST_F(JobRunnerTest, ARestartFailsTheRunningJobAndKeepsTheQueue) {
  submit("endless");
  await("endless", "copying");
  submit("second");
  runner.emplace(spool, INT_MAX);
  EXPECT_EQ(await("endless").error.value().reason, Reason::BackupJobInterrupted);
  EXPECT_TRUE(await("second").result);
}

}  // namespace job_runner_test
}  // namespace skep::backup
