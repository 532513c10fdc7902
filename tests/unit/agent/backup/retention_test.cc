#include "agent/backup/retention/retention.h"

#include <gmock/gmock.h>

#include "agent/backup/catalog/listing.h"
#include "agent/backup/jobs/prune.h"
#include "agent/backup/retention/clock.h"
#include "tests/fakes/fake_repository.h"
#include "tests/support/temp_directory.h"

namespace skep::backup::retention_test {

using namespace std::chrono;
using testing::ElementsAre;

constexpr const char* kFirstTimeline = "11111111-1111-1111-1111-111111111111";
constexpr const char* kSecondTimeline = "22222222-2222-2222-2222-222222222222";

/// Day 1 is Monday, 1 March 2027. Each day has one transaction, whose number is that of the day.
Utc on_day(unsigned number) {
  return sys_days(2027y / February / 28) + days(number);
}

class RetentionTest : public testing::Test {
 protected:
  void back_up(unsigned number, std::optional<bool> passed = {}) {
    const BackupRecord backup{.stream = *repository.add(StreamRecord{}),
                              .time = on_day(number),
                              .position = {settings.state_uuid, number},
                              .gtid = fmt::format("1-1-{}", number),
                              .fingerprint = std::to_string(number)};
    ASSERT_TRUE(repository.add(backup));
    if (!passed) return;
    ASSERT_TRUE(repository.add(VerificationRecord{.backup = backup.id(), .passed = *passed}));
  }

  /// Makes a backup on day `from`, and archives the days after it.
  void back_up_and_archive(unsigned from, unsigned to, std::optional<bool> passed = {}) {
    back_up(from, passed);
    archive(from, from + 1, to);
  }

  void archive(unsigned chain, unsigned from, unsigned to) {
    for (unsigned number = from; number <= to; ++number) {
      repository.now = on_day(number);
      ASSERT_TRUE(repository.add(SegmentRecord{.timeline = settings.state_uuid,
                                               .chain = on_day(chain),
                                               .domain = 1,
                                               .server_id = 1,
                                               .first = number,
                                               .last = number,
                                               .first_time = on_day(number - 1),
                                               .last_time = on_day(number),
                                               .previous_fingerprint = std::to_string(number - 1),
                                               .last_fingerprint = std::to_string(number)}));
    }
  }

  /// Returns the days of the remaining backups.
  std::vector<std::int64_t> prune_on(unsigned today, bool dry_run = false) {
    EXPECT_TRUE(prune(repository, settings, on_day(today), {.dry_run = dry_run}));
    const Catalog catalog = *repository.catalog();
    std::vector<std::int64_t> kept;
    for (const BackupRecord& backup : catalog.backups) kept.push_back(backup.position.seqno);
    return kept;
  }

  std::vector<std::string> restorable() {
    std::vector<std::string> texts;
    for (const auto& range : list_backups(*repository.catalog()).ranges) {
      texts.push_back(range.from_gtid + " to " + range.to_gtid);
    }
    return texts;
  }

  FakeRepository repository;
  test::TempDirectory spool;
  protocol::BackupSettings settings{.backup = {.keep = {0, 0, 0, 0, days(0)}},
                                    .cluster_name = "vega",
                                    .state_uuid = kFirstTimeline,
                                    .paths = {.spool = spool.path()}};
};

TEST_F(RetentionTest, KeepsTheNewestOfEachPeriodHoweverOld) {
  for (unsigned number = 1; number <= 45; ++number) back_up(number);
  settings.backup.keep = {.last = 1, .daily = 2, .weekly = 3, .monthly = 2};
  EXPECT_EQ(prune_on(900, true).size(), 45U);
  EXPECT_THAT(prune_on(900), ElementsAre(31, 35, 42, 44, 45));
  EXPECT_TRUE(plan_retention(*repository.catalog(), settings, on_day(900)).empty());
}

TEST_F(RetentionTest, KeepsTheNewestAndTheLastVerifiedWithTheirBinlogs) {
  back_up_and_archive(1, 9, true);
  back_up(4, true);
  back_up(6);
  back_up(8);
  EXPECT_THAT(prune_on(900), ElementsAre(4, 8));
  EXPECT_THAT(restorable(), ElementsAre("1-1-4 to 1-1-9"));
  EXPECT_GE(repository.catalog()->segments.front().first, 4U);
}

TEST_F(RetentionTest, AFailedBackupDoesNotCount) {
  settings.backup.keep.last = 2;
  back_up(1);
  back_up(2);
  back_up(3, false);
  EXPECT_THAT(prune_on(4), ElementsAre(1, 2, 3));
  back_up(4, true);
  EXPECT_THAT(prune_on(4), ElementsAre(2, 4));
}

TEST_F(RetentionTest, KeepsTheBinlogWindowRestorableOnBothSidesOfAGap) {
  settings.backup.keep.binlogs = days(10);
  back_up_and_archive(1, 10);
  back_up_and_archive(11, 15);
  for (const unsigned number : {3U, 7U, 12U, 14U}) back_up(number);
  EXPECT_THAT(prune_on(15), ElementsAre(3, 11, 14));
  EXPECT_THAT(restorable(), ElementsAre("1-1-3 to 1-1-10", "1-1-11 to 1-1-15"));
}

TEST_F(RetentionTest, AnEarlierTimelineLastsAsLongAsTheWindow) {
  settings.backup.keep.binlogs = days(3);
  back_up_and_archive(1, 5);
  settings.state_uuid = kSecondTimeline;
  back_up_and_archive(6, 7);
  EXPECT_THAT(prune_on(7), ElementsAre(1, 6));
  EXPECT_EQ(repository.catalog()->segments.size(), 5U);
  archive(6, 8, 10);
  EXPECT_THAT(prune_on(10), ElementsAre(6));
  EXPECT_EQ(repository.catalog()->segments.size(), 4U);
}

TEST_F(RetentionTest, AClockThatJumpsAheadExpiresNothing) {
  settings.backup.keep = {.last = 1, .daily = 3, .weekly = 1, .monthly = 1, .binlogs = days(7)};
  back_up_and_archive(1, 20);
  for (unsigned number = 2; number <= 20; ++number) back_up(number, true);
  prune_on(20);
  prune_on(20);  // Verifications outlive their backups by one run.
  for (const unsigned today : {23U, 29U, 60U, 4'000U}) {
    const std::size_t before = repository.entries.size();
    prune_on(today);
    back_up(today, true);
    prune_on(today);
    EXPECT_EQ(repository.entries.size(), before + 3) << "on day " << today;
  }
}

TEST_F(RetentionTest, NorDoesItWithoutBinlogs) {
  settings.backup.keep.daily = 3;
  for (unsigned number = 1; number <= 3; ++number) back_up(number);
  back_up(12);
  EXPECT_THAT(prune_on(12), ElementsAre(1, 2, 3, 12));
  back_up(13);
  EXPECT_THAT(prune_on(13), ElementsAre(3, 12, 13));
}

TEST_F(RetentionTest, EventsThatAClientHasDatedBackDoNotStopTheClock) {
  back_up_and_archive(1, 20);
  Catalog catalog = *repository.catalog();
  for (SegmentRecord& segment : catalog.segments) segment.first_time = Utc(seconds(1));
  EXPECT_EQ(confirmed_time(catalog, settings.backup, on_day(20)), on_day(20));
}

TEST_F(RetentionTest, BinlogsExpireAgainAfterAnOutage) {
  settings.backup.keep.binlogs = days(3);
  back_up_and_archive(1, 5);
  back_up_and_archive(30, 32);
  EXPECT_THAT(prune_on(32), ElementsAre(1, 30));
  archive(30, 33, 34);
  EXPECT_THAT(prune_on(34), ElementsAre(30));
}

TEST_F(RetentionTest, ABackupFromAClockThatWasBehindDoesNotStartTheWindow) {
  settings.backup.keep.binlogs = days(7);
  back_up_and_archive(1, 12);
  ASSERT_TRUE(repository.add(BackupRecord{.stream = *repository.add(StreamRecord{}),
                                          .time = on_day(3),
                                          .position = {settings.state_uuid, 11},
                                          .gtid = "1-1-11",
                                          .fingerprint = "11",
                                          .min_rank = on_day(11)}));
  prune_on(12);
  EXPECT_THAT(restorable(), ElementsAre("1-1-1 to 1-1-12"));
}

TEST_F(RetentionTest, TheReportListsEverySnapshotThatIsRemoved) {
  ASSERT_TRUE(repository.add(StreamRecord{}));
  ASSERT_TRUE(repository.add(VerificationRecord{.backup = "gone"}));
  for (int i = 0; i < 12; ++i) ASSERT_TRUE(repository.add(StateRecord{}));
  back_up_and_archive(1, 9);
  back_up(8);
  const auto before = repository.entries;
  const auto report = prune(repository, settings, on_day(9), {}).value();
  std::vector<std::string> removed;
  for (const auto& [id, entry] : before) {
    if (!repository.entries.contains(id)) removed.push_back(id.value.substr(0, 8));
  }
  std::vector<std::string> listed;
  for (const auto& group : report.snapshots) std::ranges::copy(group.ids, back_inserter(listed));
  EXPECT_EQ(removed.size(), 13U);
  EXPECT_THAT(listed, testing::UnorderedElementsAreArray(removed));
}

TEST_F(RetentionTest, AStreamWithoutARecordIsNoBackupAndExpires) {
  repository.now = on_day(1);
  ASSERT_TRUE(repository.add(StreamRecord{}));
  EXPECT_TRUE(prune_on(2).empty());
  EXPECT_EQ(repository.entries.size(), 1U);
  prune_on(4);
  EXPECT_TRUE(repository.entries.empty());
}

TEST_F(RetentionTest, OnlyTheOwnerPrunes) {
  ASSERT_TRUE(repository.claim({"vega", ClusterId("earlier")}));
  EXPECT_FALSE(prune(repository, settings, on_day(1), {}));
}

}  // namespace skep::backup::retention_test
