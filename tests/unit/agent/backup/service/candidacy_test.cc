#include "agent/backup/service/candidacy.h"

#include <gtest/gtest.h>

#include "common/reasons/backup.h"
#include "tests/fakes/fake_repository.h"
#include "tests/support/temp_directory.h"

namespace skep::backup {
namespace candidacy_test {

using namespace std::chrono_literals;

/// Tables in which the roles cannot be changed.
class StuckTables : public RoleTables {
 public:
  Result<std::optional<MemberView>> read() override { return std::optional(view); }
  Result<void> write(RoleChange, const MemberView&, const Candidate&) override { return Error{}; }
  Result<void> publish(const Progress& progress) override {
    published.push_back(progress);
    return {};
  }

  MemberView view;
  std::vector<Progress> published;
};

class CandidacyTest : public testing::Test, public Clock {
 protected:
  Now now() const override { return time; }

  /// Returns whether the node has the role afterwards.
  bool run(Duration duration) {
    for (const Tick end = time.tick + duration; time.tick < end;) {
      time = {time.tick + 1s, time.utc + 1s};
      candidacy.step(busy);
    }
    return candidacy.status().is_backup_node;
  }

  Now time{Tick(1h), Utc(1000h)};
  test::TempDirectory directory;
  protocol::BackupSettings settings{.node = NodeId("sw1"),
                                    .state_uuid = "6f1c2a3e-0b1d-11f0-9c4e-7a1b2c3d4e5f"};
  bool busy = false;
  StuckTables tables;
  FakeRepository repository;
  Candidacy candidacy{settings, tables, repository, *this};
};

TEST_F(CandidacyTest, TheFirstMemberWorksWithoutTablesAndSaysSo) {
  settings.paths.run = settings.paths.spool = directory.path();
  tables.view = {.is_first = true, .table_error = Error{}};
  EXPECT_FALSE(run(10s));
  EXPECT_TRUE(run(20s));
  EXPECT_TRUE(run(10min));
  EXPECT_EQ(candidacy.status().problems.at(0).reason, Reason::BackupNodeUnknown);
  EXPECT_FALSE(JobSpool(settings.paths).unfinished().empty());

  tables.view = {.holder = NodeId("sw2"), .candidates = {{NodeId("sw2")}}, .is_first = true};
  EXPECT_FALSE(run(1s));
}

TEST_F(CandidacyTest, OnlyTheFirstMemberTakesARoleThatCannotBeRecorded) {
  settings.standby = true;
  EXPECT_FALSE(run(1min));
  tables.view.is_first = true;
  EXPECT_TRUE(run(1s));
}

TEST_F(CandidacyTest, TheHolderContinuesWhileTheTablesCannotBeRead) {
  settings.standby = true;
  tables.view.holder = settings.node;
  EXPECT_TRUE(run(1s));
  tables.view = {.table_error = Error{}};
  EXPECT_TRUE(run(1s));
  EXPECT_TRUE(run(2min));
}

TEST_F(CandidacyTest, InitializesTheRepositoryOnlyOnceItHasKeptTheRole) {
  repository.initialized = false;
  settings.standby = true;
  tables.view.holder = settings.node;
  run(2s);
  EXPECT_FALSE(repository.initialized);
  run(5s);
  EXPECT_TRUE(repository.initialized);
}

TEST_F(CandidacyTest, AnnouncesAJobThatItRunsWithoutTheRole) {
  tables.view = {.holder = NodeId("sw2"), .candidates = {{NodeId("sw2")}}};
  run(1min);
  EXPECT_TRUE(tables.published.empty());
  busy = true;
  run(kJobLease / 2);
  EXPECT_GT(std::ranges::count(tables.published, true, &Progress::has_job), 1);
  busy = false;
  run(1s);
  EXPECT_FALSE(tables.published.back().has_job);
}

TEST_F(CandidacyTest, TheHolderOfAnIdleClusterHasAHeartbeat) {
  settings.standby = true;
  tables.view = {.holder = settings.node,
                 .candidates = {{.node = settings.node, .standby = true}},
                 .synced = false};
  run(Election::kHeartbeatTimeout);
  EXPECT_EQ(tables.published.size(), 3U);
}

TEST_F(CandidacyTest, StartsNoJobWhileAnotherNodeHasOne) {
  settings.paths.run = settings.paths.spool = directory.path();
  tables.view = {
      .holder = settings.node, .candidates = {{settings.node}}, .has_job_elsewhere = true};
  run(10min);
  EXPECT_TRUE(JobSpool(settings.paths).unfinished().empty());
  tables.view.has_job_elsewhere = false;
  run(5s);
  EXPECT_FALSE(JobSpool(settings.paths).unfinished().empty());
}

}  // namespace candidacy_test
}  // namespace skep::backup
