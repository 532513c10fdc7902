#include <gmock/gmock.h>

#include "common/reasons/backup.h"
#include "coordinator/health/backups.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace backup_health_test {

using namespace std::chrono_literals;
using Reasons = std::vector<ReasonCode>;

class BackupHealthTest : public testing::Test {
 protected:
  BackupHealthTest() {
    for (NodeState& entry : fleet.nodes) {
      entry.phase = Phase::Online;
      entry.health = protocol::Health{.backup = protocol::BackupStatus{.alive = true}};
    }
    status(1).is_backup_node = true;
    status(1).repository = {.last_backup = protocol::ListedBackup{.time = now},
                            .next_backup = now + 24h};
  }
  protocol::BackupStatus& status(std::size_t index) { return *fleet.nodes[index].health->backup; }
  Reasons reasons(bool configured = true) const {
    Reasons all;
    for (const auto& warning : assess_backups(fleet, configured, now).warnings)
      all.push_back(warning.reason);
    return all;
  }

  Utc now{1000h};
  Fleet fleet = make_fleet(three_nodes(), Tick{});
};

TEST_F(BackupHealthTest, WarnsAboutAClusterWithoutBackups) {
  EXPECT_EQ(reasons(), Reasons{});
  EXPECT_EQ(reasons(false), Reasons{Reason::NoBackups});
  status(1).repository = protocol::RepositorySummary{};
  EXPECT_EQ(reasons(), Reasons{Reason::BackupOverdue});
}

TEST_F(BackupHealthTest, IgnoresTheLastReportOfALostNode) {
  EXPECT_EQ(assess_backups(fleet, true, now).node, fleet.nodes[1].name);
  fleet.nodes[1].phase = Phase::Lost;
  EXPECT_FALSE(assess_backups(fleet, true, now).repository);
}

TEST_F(BackupHealthTest, ReportsARepeatedFailureOnceAndWithoutItsConsequences) {
  status(1).problems = {{.since = now, .failures = 1, .reason = Reason::RepositoryFull}};
  EXPECT_EQ(reasons(), Reasons{});
  status(1).problems[0].failures = 2;
  status(1).archive_lag = 1h;
  status(2).problems = status(1).problems;
  EXPECT_EQ(reasons(), Reasons{Reason::RepositoryFull});
}

TEST_F(BackupHealthTest, GivesARunningBackupTime) {
  now += 26h;
  EXPECT_EQ(reasons(), Reasons{Reason::BackupOverdue});
  status(1).job = protocol::RunningBackupJob{};
  EXPECT_EQ(reasons(), Reasons{});
  status(1).archive_lag = 3min;
  EXPECT_EQ(reasons(), Reasons{Reason::BinlogArchiveLagging});
}

TEST_F(BackupHealthTest, ReportsAGapUntilItIsClosed) {
  status(1).repository->last_gap = {.from = now};
  EXPECT_EQ(reasons(), Reasons{Reason::BinlogGap});
  status(1).repository->last_gap->to = now;
  EXPECT_EQ(reasons(), Reasons{});
}

TEST_F(BackupHealthTest, ReportsAFailedVerification) {
  status(1).repository->last_backup->verification = {.passed = false};
  EXPECT_EQ(reasons(), Reasons{Reason::LastBackupUnusable});
}

TEST_F(BackupHealthTest, ReportsDamageInsteadOfItsGapAndBeyondTheNextBackup) {
  protocol::RepositorySummary& repository = *status(1).repository;
  repository.last_backup->id = "4f2a91c7";
  repository.failures = {{.reason = Reason::BinlogArchiveDamaged, .time = now}};
  repository.last_gap = {.from = now};
  EXPECT_EQ(reasons(), Reasons{Reason::BinlogArchiveDamaged});
  repository.failures[0].has_new_backup = true;
  repository.last_gap->to = now;
  EXPECT_EQ(reasons(), Reasons{Reason::BinlogArchiveDamaged});
  status(1).archive_lag = 3min;
  EXPECT_EQ(reasons(), (Reasons{Reason::BinlogArchiveDamaged, Reason::BinlogArchiveLagging}));
}

TEST_F(BackupHealthTest, ReportsTrialsThatNeverGetTheirTurn) {
  status(1).repository->next_replay = now - 24h;
  EXPECT_EQ(reasons(), Reasons{});
  status(1).repository->next_read = now - 49h;
  EXPECT_EQ(reasons(), Reasons{Reason::BackupOverdue});
}

}  // namespace backup_health_test
}  // namespace skep::coordinator
