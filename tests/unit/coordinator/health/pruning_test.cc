#include "coordinator/health/pruning.h"

#include <gtest/gtest.h>

#include <map>

#include "common/reasons/backup.h"

namespace skep::coordinator::pruning_test {

using namespace std::chrono_literals;
using Kind = protocol::BackupJobKind;

class PruningTest : public testing::Test {
 protected:
  /// Runs the jobs that become due, and returns how many of each kind there were.
  std::map<Kind, int> serve(Duration time, const Result<void>& outcome = {}) {
    std::map<Kind, int> jobs;
    for (const Utc end = now + time; now < end; now += 1min) {
      const auto kind = due_prune_job(history, now);
      if (!kind) continue;
      ++jobs[*kind];
      record_prune_job(history, {.kind = *kind}, outcome, now);
    }
    return jobs;
  }

  ReasonCode warning() const {
    return assess_pruning(history, false, now).value_or(ActiveCondition{}).reason;
  }

  Utc now{10'000h};
  PruneHistory history{.configured = now};
};

TEST_F(PruningTest, PrunesDailyAndMergesHourly) {
  EXPECT_EQ(serve(48h), (std::map<Kind, int>{{Kind::Prune, 2}, {Kind::Merge, 48}}));
  EXPECT_EQ(warning(), Reason::None);
}

TEST_F(PruningTest, WithoutTheServiceAPruneBecomesOverdue) {
  now += 47h;
  EXPECT_EQ(warning(), Reason::None);
  now += 2h;
  EXPECT_EQ(warning(), Reason::PruneOverdue);
  serve(1min);
  EXPECT_EQ(warning(), Reason::None);
}

TEST_F(PruningTest, AFailureIsAWarningUntilItIsFixed) {
  serve(1min, Error{Code::Unavailable, "", Reason::RepositoryLocked});
  EXPECT_EQ(warning(), Reason::None);
  EXPECT_LT(serve(24h, Error{Code::Corrupt, "", Reason::RepositoryCorrupted})[Kind::Prune], 12);
  EXPECT_EQ(warning(), Reason::RepositoryCorrupted);
  record_prune_job(history, {.kind = Kind::Merge}, {}, now);
  EXPECT_EQ(warning(), Reason::RepositoryCorrupted);
  record_prune_job(history, {.kind = Kind::Repair}, {}, now);
  EXPECT_EQ(due_prune_job(history, now), Kind::Prune);
}

TEST_F(PruningTest, AClockThatWasAheadPutsNothingOff) {
  history.pruned = now + 200h;
  EXPECT_EQ(due_prune_job(history, now), Kind::Prune);
}

TEST_F(PruningTest, RepairsOnceForEachDamageAndAtMostHourly) {
  EXPECT_FALSE(is_repair_due(history, {{Reason::ReplayFailed, now}}, now));
  std::vector<protocol::ListedFailure> failures{{Reason::RepositoryCorrupted, now}};
  EXPECT_TRUE(is_repair_due(history, failures, now));
  record_repair(history, {}, now += 1min);
  EXPECT_FALSE(is_repair_due(history, failures, now + 48h));
  failures.push_back({Reason::BinlogArchiveDamaged, now + 1min});
  EXPECT_FALSE(is_repair_due(history, failures, now + 59min));
  EXPECT_TRUE(is_repair_due(history, failures, now + 1h));
}

TEST_F(PruningTest, RepeatsARepairThatHasMetALock) {
  const std::vector<protocol::ListedFailure> failures{{Reason::RepositoryCorrupted, now}};
  record_repair(history, Error{Code::Unavailable, "", Reason::RepositoryLocked}, now += 1min);
  EXPECT_FALSE(is_repair_due(history, failures, now + 1min));
  EXPECT_TRUE(is_repair_due(history, failures, now + 5min));
}

TEST_F(PruningTest, WarnsIfThisComputerMustNotOrCannotPrune) {
  EXPECT_EQ(assess_pruning(history, true, now).value().reason, Reason::PruneLoginOnNode);
  EXPECT_EQ(assess_pruning(std::nullopt, false, now).value().reason, Reason::PruneOverdue);
}

}  // namespace skep::coordinator::pruning_test
