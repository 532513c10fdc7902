#include "agent/backup/plan/retention.h"

#include <gmock/gmock.h>

#include "agent/backup/jobs/prune.h"
#include "agent/backup/plan/listing.h"
#include "tests/fakes/fake_repository.h"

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
    for (unsigned number = from + 1; number <= to; ++number) {
      ASSERT_TRUE(repository.add(SegmentRecord{.timeline = settings.state_uuid,
                                               .chain = on_day(from),
                                               .domain = 1,
                                               .server_id = 1,
                                               .first = number,
                                               .last = number,
                                               .first_time = on_day(number),
                                               .last_time = on_day(number),
                                               .previous_fingerprint = std::to_string(number - 1),
                                               .last_fingerprint = std::to_string(number)}));
    }
  }

  /// Returns the days of the remaining backups.
  std::vector<std::int64_t> prune_on(unsigned today, bool dry_run = false) {
    EXPECT_TRUE(prune(repository, settings, on_day(today), dry_run));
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
  protocol::BackupSettings settings{.backup = {.keep = {0, 0, 0, 0, days(0)}},
                                    .cluster_name = "vega",
                                    .state_uuid = kFirstTimeline};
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
  back_up_and_archive(1, 9);
  back_up_and_archive(11, 15);
  for (const unsigned number : {4U, 7U, 12U, 14U}) back_up(number);
  EXPECT_THAT(prune_on(15), ElementsAre(4, 11, 14));
  EXPECT_THAT(restorable(), ElementsAre("1-1-4 to 1-1-9", "1-1-11 to 1-1-15"));
}

TEST_F(RetentionTest, AnEarlierTimelineLastsAsLongAsTheWindow) {
  settings.backup.keep.binlogs = days(3);
  back_up_and_archive(1, 5);
  settings.state_uuid = kSecondTimeline;
  back_up(6);
  EXPECT_THAT(prune_on(7), ElementsAre(1, 6));
  EXPECT_EQ(repository.catalog()->segments.size(), 4U);
  EXPECT_THAT(prune_on(9), ElementsAre(6));
  EXPECT_TRUE(repository.catalog()->segments.empty());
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
  EXPECT_FALSE(prune(repository, settings, on_day(1), false));
}

}  // namespace skep::backup::retention_test
