#include "agent/backup/archive/merge.h"
#include "common/reasons/backup.h"
#include "tests/unit/agent/backup/archive/archive_fixture.h"

namespace skep::backup::binlog::sample {
namespace {

TEST_F(Archive, UploadsOnlyWholeTransactions) {
  const std::string large = rows({.sequence = 3, .row_size = 10 * kMaxBodySize});
  archive(rows({2}) + large.substr(0, large.size() / 2));
  EXPECT_EQ(restore(), "2");
  archive(large.substr(large.size() / 2));
  EXPECT_EQ(restore(), "2 3");
}

TEST_F(Archive, FollowsRotationsCrashesAndUnusedNumbers) {
  append(rows({2}) + rotation());
  start_next_file();
  append(rows({4}) + rows({5}).substr(0, 60) + std::string(100, '\0'));
  start_next_file();
  EXPECT_EQ(archive(run(5, 6)), Reason::None);
  EXPECT_EQ(restore(), "2 4 5 6");
}

TEST_F(Archive, JumpAcrossARestartIsAGapThatABackupCloses) {
  append(run(2, 3));
  start_next_file();
  archive(run(6, 7));
  EXPECT_EQ(archive(), Reason::BinlogGap);
  EXPECT_EQ(restore(), "2 3");
  back_up(7);
  EXPECT_EQ(archive(run(8, 9)), Reason::None);
  EXPECT_EQ(restore(), "8 9");
  EXPECT_EQ(restorable_ranges(catalog()).size(), 2U);
  EXPECT_EQ(restore({.to_time = second(6)}), "RestoreTargetOutOfRange");
  EXPECT_EQ(restore({.to_gtid = "700-7000-3"}), "2 3");
}

TEST_F(Archive, PurgeUnderTheReaderIsAGap) {
  archive(rows({2}));
  append(rows({3}) + rotation());
  start_next_file();
  purge(1);
  EXPECT_EQ(archive(rows({4})), Reason::BinlogGap);
}

TEST_F(Archive, SstUnderTheReaderIsAGap) {
  archive(rows({2}));
  replace_binlogs(run(5, 9));
  EXPECT_EQ(archive(), Reason::BinlogGap);
}

TEST_F(Archive, IncidentIsAGap) {
  EXPECT_EQ(archive(event(EventType::Incident, "") + rows({2})), Reason::BinlogGap);
}

TEST_F(Archive, MissingSnapshotIsAGap) {
  for (std::uint64_t n = 2; n <= 4; ++n) archive(rows({n}));
  repository.entries.erase(catalog().segments[1].snapshot.id);
  EXPECT_EQ(archive(), Reason::BinlogGap);
  back_up(4);
  EXPECT_EQ(archive(), Reason::None);
}

TEST_F(Archive, SuccessorContinuesOnceItHasCaughtUp) {
  archive(run(2, 4));
  archiver.reset();
  replace_binlogs(rows({3}));
  EXPECT_EQ(archive(), Reason::None);
  EXPECT_FALSE(archiver->status().complete_until);
  archive(run(4, 5));
  EXPECT_EQ(restore(), "2 3 4 5");
}

TEST_F(Archive, HistoriesWithTheSameGtidsAreNeverMixed) {
  archive(run(2, 4));
  replace_binlogs(run(1, 2) + rows({3, 50}));
  const std::string later = back_up(50);
  EXPECT_EQ(restore({later, {}, "700-7000-4"}), "BinlogArchiveMismatch");
  archive(rows({4, 51}) + rows({5, 52}));
  EXPECT_EQ(restore(), "4 5");
  EXPECT_EQ(restore({.to_gtid = "700-7000-4"}), "RestoreTargetAmbiguous");
  EXPECT_EQ(restore({first_backup, {}, "700-7000-5"}), "RestoreTargetOutOfRange");
}

TEST_F(Archive, OwnSchemaWaitsUntilAFlushAndSurvivesItsFailure) {
  archive(rows({2}));
  archive(rows({.sequence = 3, .database = "skep"}));
  EXPECT_EQ(restore(), "2");
  EXPECT_EQ(archiver->status().complete_until, now.utc);
  Catalog current = catalog();
  repository.failure = Error{};
  EXPECT_FALSE(archiver->flush(current, now));
  repository.failure.reset();
  EXPECT_TRUE(archiver->flush(current, now));
  EXPECT_EQ(restore(), "2 3");
}

TEST_F(Archive, ManyUploadsNeedFewDownloads) {
  for (std::uint64_t n = 2; n <= 4; ++n) archive(rows({n}));
  const auto early_plan = resolve_target(repository, catalog(), {});
  for (std::uint64_t n = 5; n <= 1 + 64 + 8 + 1; ++n) archive(rows({n}));
  EXPECT_EQ(resolve_target(repository, catalog(), {})->segments.size(), 3U);
  const std::string before = restore();
  ASSERT_TRUE(forget_merged_segments(repository, catalog(), now.utc + std::chrono::hours(1)));
  EXPECT_EQ(catalog().segments.size(), 3U);
  EXPECT_EQ(restore(), before);
  EXPECT_EQ(replay(early_plan), "2 3 4");
}

TEST_F(Archive, PurgeOfArchivedFilesIsHarmless) {
  for (std::uint64_t n = 2; n <= 10; ++n) {
    append(rotation());
    start_next_file();
    EXPECT_EQ(archive(rows({n})), Reason::None);
    purge(file - 1);
  }
  EXPECT_EQ(restore(), "2 3 4 5 6 7 8 9 10");
}

}  // namespace
}  // namespace skep::backup::binlog::sample
