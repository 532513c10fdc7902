#include <gmock/gmock.h>

#include "agent/backup/restic/errors.h"
#include "agent/backup/restic/reports.h"
#include "common/reasons/backup.h"

namespace skep::backup::restic_reports_test {

using testing::ElementsAre;
using testing::StartsWith;

TEST(UnreadableSnapshotsTest, AFileThatCouldNotBeFetchedIsNotUndecodable) {
  const std::string ignored = "Ignoring \"" + std::string(64, 'a') + "\": parsing \"timeout\"";
  UnreadableSnapshots unreadable;
  EXPECT_TRUE(unreadable.add(ignored));
  EXPECT_FALSE(unreadable.add("Load(<snapshot/bbbbbbbbbb>, 0, 0) failed: (403)"));
  EXPECT_FALSE(unreadable.add(ignored));
  EXPECT_EQ(unreadable.ids().size(), 1U);
}

TEST(UnreadableLockTest, IsALockWhateverItQuotes) {
  ResticErrors errors(Tick{});
  errors.add(R"({"message":"unable to create lock in backend: parsing time \"timeout\""})", {});
  EXPECT_EQ(errors.outcome(1).error().reason, Reason::RepositoryLocked);
  EXPECT_THAT(errors.outcome(1).error().explanation.fix, testing::Contains("skep backup repair"));
}

TEST(DescribeLostTest, NamesEachBackupAndSumsUpTheRest) {
  const auto snapshot = [](char digit) { return Snapshot{SnapshotId(std::string(64, digit))}; };
  const Catalog catalog{.backups = {{.stream = snapshot('a')}, {.stream = snapshot('b')}},
                        .segments = {{snapshot('c')}, {snapshot('d')}}};
  std::vector<SnapshotId> lost;
  for (const char digit : {'b', 'c', 'd', 'e'}) lost.emplace_back(std::string(8, digit));
  EXPECT_THAT(describe_lost(catalog, lost),
              ElementsAre(StartsWith("backup bbbbbbbb"), StartsWith("2 binlog segments"),
                          StartsWith("1 snapshot")));
}

}  // namespace skep::backup::restic_reports_test
