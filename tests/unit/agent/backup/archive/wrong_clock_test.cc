// The clock of the node that takes a backup or archives is nine days ahead or behind for a while.

#include <random>

#include "agent/backup/restore/target.h"
#include "agent/backup/retention/retention.h"
#include "tests/unit/agent/backup/archive/archive_fixture.h"

namespace skep::backup::binlog::sample {
namespace {

constexpr int kNineDays = 9 * 86'400;

class WrongClockTest : public Archive {
 protected:
  /// Makes the member lose its binlogs, so that only a new backup can continue the archive.
  void skip_to(std::uint64_t sequence) { replace_binlogs(rows({sequence})); }
};

TEST_F(WrongClockTest, ALaterBackupIsNewerThanOneFromTheFuture) {
  append(rows({2}));
  back_up(kNineDays);
  append(rows({3}));
  const std::string later = back_up(3);
  EXPECT_EQ(catalog().backups.back().id(), later);
  EXPECT_EQ(resolve_target(repository, catalog(), {})->backup.id(), later);
}

TEST_F(WrongClockTest, ABackupFromThePastIsTheNewest) {
  back_up(kNineDays);
  append(rows({2}));
  const std::string later = back_up(2);
  EXPECT_EQ(resolve_target(repository, catalog(), {})->backup.id(), later);
}

TEST_F(WrongClockTest, AGapIsClosedAfterAnArchiveBeganInTheFuture) {
  back_up(kNineDays);
  archive(run(2, 3));
  skip_to(6);
  EXPECT_EQ(archive(), Reason::BinlogGap);
  back_up(6);
  EXPECT_EQ(archive(run(7, 9)), Reason::None);
  EXPECT_EQ(restore(), "7 8 9");
  EXPECT_EQ(restore({.to_time = second(9)}), "7 8");
}

TEST_F(WrongClockTest, ATimeIsReachedAfterTheArchiveHasRunAhead) {
  now.utc = second(kNineDays);
  archive(rows({2, kNineDays}));
  now.utc = second(1'000);
  archive(rows({3}));
  back_up(3);
  for (std::uint64_t n = 4; n <= 7; ++n) archive(rows({n}));
  EXPECT_EQ(restore({.to_time = second(7)}), "4 5 6");
}

TEST_F(WrongClockTest, ATimeIsNotPassedInWhatWasArchivedBehind) {
  now.utc = second(kNineDays);
  archive(rows({2, kNineDays}));
  now.utc = second(1'000);
  archive(rows({3, kNineDays + 1}) + rows({4, kNineDays + 2}));
  now.utc = second(kNineDays + 10);
  archive(rows({5, kNineDays + 3}));
  EXPECT_EQ(restore({.to_time = second(kNineDays + 2)}), "2 3");
}

TEST_F(WrongClockTest, ATimeStaysRestorableWhileTheClockIsBehind) {
  now.utc = second(kNineDays);
  archive(rows({2, kNineDays}) + rows({3, kNineDays + 2}));
  now.utc = second(1'000);
  archive(rows({4, kNineDays + 10}));
  EXPECT_EQ(restore({.to_time = second(kNineDays + 1)}), "2");
  back_up(1'010);
  archive(rows({5, kNineDays + 20}));
  EXPECT_EQ(restore({.to_time = second(kNineDays + 1)}), "2");
}

TEST_F(WrongClockTest, ABackupFromThePastIsNotUsedForATimeBeforeItsData) {
  now.utc = second(kNineDays);
  archive(rows({2, kNineDays}));
  archive(rows({3, kNineDays + 5}));
  now.utc = second(1'000);
  const std::string misdated = back_up(1'000);
  archive(rows({4, kNineDays + 10}));
  now.utc = second(kNineDays + 20);
  archive(rows({5, kNineDays + 20}));
  archive(rows({6, kNineDays + 30}));
  EXPECT_EQ(restore({.to_time = second(kNineDays + 5)}), "2");
  EXPECT_EQ(resolve_target(repository, catalog(), {.to_time = second(kNineDays / 2)})->backup.id(),
            first_backup);
  EXPECT_EQ(resolve_target(repository, catalog(), {})->backup.id(), misdated);
}

/// The writer, whose clock is right, commits the odd transactions. The backup node commits the even
/// ones, with its own clock. The parameter is a seed.
class SteppingClockTest : public Archive, public testing::WithParamInterface<int> {
 protected:
  static int time_of(std::uint64_t sequence) {
    return 2 * kNineDays + 60 * static_cast<int>(sequence);
  }

  void prune() {
    const protocol::BackupSettings settings{.state_uuid = timeline};
    EXPECT_TRUE(repository.forget(plan_retention(catalog(), settings, now.utc).snapshots));
  }

  void commit(int member_lead, int archive_lead) {
    ++last;
    now.utc = second(time_of(last) + archive_lead);
    archive(rows({last, static_cast<std::uint32_t>(time_of(last) + member_lead)}));
  }

  /// Commits and archives some transactions while the backup node's clock is `lead` seconds ahead.
  void work(int lead) {
    for (auto count = 1 + random() % 8; count > 0; --count) {
      commit(lead, lead);
      commit(0, lead);
      if (random() % 4 == 0) back_up(time_of(last) + lead + 10);
      if (random() % 4 == 0) prune();
    }
  }

  /// Describes each time up to that of transaction `end` that does not restore the right rows.
  std::string wrong_restores(std::uint64_t end) {
    std::string wrong;
    for (std::uint64_t sequence = 3; sequence <= end; sequence += 2) {
      const auto plan =
          resolve_target(repository, catalog(), {.to_time = second(time_of(sequence))});
      const std::uint64_t reached = plan ? sequence_of(plan->gtid) : 0;
      if (reached == sequence - 1 || reached == sequence - 2) continue;
      wrong += fmt::format("before {}: {}\n", sequence, plan ? plan->gtid : plan.error().message);
    }
    return wrong;
  }

  std::mt19937 random{static_cast<std::uint32_t>(GetParam())};
  std::uint64_t last = 1;
};

TEST_P(SteppingClockTest, EachTimeGivesTheRowsOfThatTime) {
  constexpr std::array kLeads{kNineDays, -kNineDays, 3 * 3'600, -3 * 3'600};
  work(0);
  for (int step = 0; step < 3; ++step) {
    const std::uint64_t restorable = last;
    const int lead = kLeads[random() % kLeads.size()];
    work(lead);
    ASSERT_EQ(wrong_restores(restorable), "") << "while " << lead << " s ahead";
    work(0);
    ASSERT_EQ(wrong_restores(last), "") << "after " << lead << " s ahead";
  }
}

INSTANTIATE_TEST_SUITE_P(Seeds, SteppingClockTest, testing::Range(0, 20));

}  // namespace
}  // namespace skep::backup::binlog::sample
