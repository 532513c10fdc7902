// The clock of the node that takes a backup or archives is nine days ahead or behind for a while.

#include "agent/backup/restore/target.h"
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

}  // namespace
}  // namespace skep::backup::binlog::sample
