#include <gtest/gtest.h>

#include <vector>

#include "agent/backup/binlog/local_files.h"

namespace skep::backup {
namespace local_binlogs_test {

TEST(LocalBinlogsTest, PurgesTheOldestLogsAboveTheLimit) {
  const std::vector sizes(10, mib(10));
  EXPECT_EQ(binlogs_to_purge({.sizes = sizes, .limit = mib(100), .available = gib(1)}), 0U);
  EXPECT_EQ(binlogs_to_purge({.sizes = sizes, .limit = mib(75), .available = gib(1)}), 3U);
  EXPECT_EQ(binlogs_to_purge({.sizes = {}, .limit = mib(75), .available = gib(1)}), 0U);
}

TEST(LocalBinlogsTest, UsesNoMoreThanItLeavesFree) {
  EXPECT_EQ(
      binlogs_to_purge({.sizes = std::vector(10, mib(10)), .limit = gib(1), .available = mib(20)}),
      4U);
}

TEST(LocalBinlogsTest, KeepsOneOversizedLogWhileThereIsSpace) {
  const std::vector sizes{mib(10), mib(500), mib(1)};
  EXPECT_EQ(binlogs_to_purge({.sizes = sizes, .limit = mib(100), .available = gib(1)}), 1U);
  EXPECT_EQ(binlogs_to_purge({.sizes = sizes, .limit = mib(100), .available = mib(0)}), 2U);
}

TEST(LocalBinlogsTest, KeepsWhatTheArchiveLacksUntilTheReserveIsReached) {
  LocalBinlogs logs{.sizes = std::vector(10, gib(1)),
                    .limit = gib(2),
                    .volume = gib(100),
                    .available = gib(50),
                    .held = {3}};
  EXPECT_EQ(binlogs_to_purge(logs), 3U);
  logs.available = gib(13);  // The archived logs free enough.
  EXPECT_EQ(binlogs_to_purge(logs), 3U);
  logs.available = gib(12);  // After a gap, the rest is of no use.
  EXPECT_EQ(binlogs_to_purge(logs), 8U);
}

TEST(LocalBinlogsTest, AReplicaLosesItsLogsWithoutCostingTheArchiveAny) {
  LocalBinlogs logs{.sizes = std::vector(10, gib(1)),
                    .limit = gib(2),
                    .volume = gib(100),
                    .available = gib(50),
                    .held = {1, 6}};
  EXPECT_EQ(binlogs_to_purge(logs), 1U);
  EXPECT_FALSE(is_short_of_space(logs));
  logs.available = gib(12);
  EXPECT_EQ(binlogs_to_purge(logs), 6U);
  EXPECT_TRUE(is_short_of_space(logs));
}

TEST(LocalBinlogsTest, AlignsWellAboveWhatAnyMemberCanHaveReached) {
  EXPECT_EQ(aligned_sequence({40}, 45), 200'000U);
  EXPECT_EQ(aligned_sequence({200'000, 7}, 999'999), 1'300'000U);
}

TEST(LocalBinlogsTest, AlignsBelowNumbersThatAClientChose) {
  EXPECT_EQ(aligned_sequence({UINT64_MAX, 300'000, 1ULL << 63U}, 45), 500'000U);
  EXPECT_EQ(aligned_sequence({300'000, 5'000'000'000'000}, 45), 5'000'000'200'000U);
}

}  // namespace local_binlogs_test
}  // namespace skep::backup
