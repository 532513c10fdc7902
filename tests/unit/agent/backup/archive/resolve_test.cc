#include "agent/backup/archive/events.h"
#include "tests/unit/agent/backup/archive/archive_fixture.h"

namespace skep::backup::binlog::sample {
namespace {

TEST_F(Archive, TargetsAreExact) {
  archive(run(2, 3));
  archive(rows({4}) + run(6, 7));
  EXPECT_EQ(restore({first_backup}), "");
  EXPECT_EQ(restore({.to_gtid = "700-7000-1"}), "");
  EXPECT_EQ(restore({.to_gtid = "700-7000-5"}), "2 3 4");
  EXPECT_EQ(restore({.to_gtid = "700-7000-6"}), "2 3 4 6");
  EXPECT_EQ(restore({.to_time = second(4) + Duration(900)}), "2 3");
  EXPECT_EQ(restore({.to_time = second(7)}), "2 3 4 6");
  EXPECT_EQ(restore({.to_time = second(1)}), "RestoreTargetOutOfRange");
  EXPECT_EQ(restore({.to_time = second(8)}), "RestoreTargetOutOfRange");
  EXPECT_EQ(restore({.to_gtid = "0-1-3"}), "RestoreTargetOutOfRange");
  EXPECT_EQ(restore({"unknown"}), "BackupNotFound");
}

TEST_F(Archive, TimesThatClientsChoseDoNotMoveTheTarget) {
  archive(rows({2, 2'000'000'000}) + run(3, 4) + rows({5, 0}) + rows({6}));
  EXPECT_EQ(restore({.to_time = second(4)}), "2 3");
  EXPECT_EQ(restorable_ranges(catalog()).at(0).to, second(6));
}

TEST_F(Archive, StartsFromTheNewestGoodBackup) {
  append(run(2, 3));
  archive();
  append(rows({4}));
  const std::string newer = back_up(4);
  archive(run(5, 6));
  EXPECT_EQ(restore(), "5 6");
  EXPECT_EQ(restorable_ranges(catalog()).size(), 1U);
  ASSERT_TRUE(repository.add(VerificationRecord{.backup = newer, .passed = false}));
  EXPECT_EQ(restore(), "2 3 4 5 6");
}

TEST_F(Archive, OverlapsOfTwoArchiversAreReadOnce) {
  archive(rows({2}));
  append(run(3, 4));
  Catalog current = catalog();
  Archiver other(repository, directory.path(), timeline);
  ASSERT_TRUE(other.flush(current, now));
  archive(rows({5}));
  append(rows({6}));
  ASSERT_TRUE(other.flush(current, now));
  EXPECT_EQ(restore(), "2 3 4 5 6");
  EXPECT_EQ(find_events(repository, catalog(), {})->events.size(), 5U);
}

TEST_F(Archive, ReplaysImportedButNotLocalTransactions) {
  archive(rows({2}) + rows({.sequence = 91, .domain = 0}));
  back_up(2);
  archive(rows({.sequence = 92, .domain = 0}) +
          ddl({.sequence = 50, .domain = kIdentity.local_domain}) + rows({3}));
  EXPECT_EQ(restore(), "92 3");
  EXPECT_EQ(restore({first_backup, {}, "700-7000-3"}), "2 91 92 3");
}

TEST_F(Archive, EarlierTimelineStaysRestorable) {
  archive(run(2, 4));
  timeline[0] = '0';
  archiver.reset();
  replace_binlogs(rows({20}));
  back_up(20);
  archive(rows({21}));
  EXPECT_EQ(restore(), "21");
  EXPECT_EQ(restore({.to_time = second(4)}), "2 3");
}

TEST_F(Archive, TruncatedSegmentFailsTheReplay) {
  archive(run(2, 3));
  repository.entries.rbegin()->second.content = file_start() + rows({2});
  EXPECT_EQ(restore(), "BinlogArchiveMismatch");
}

TEST_F(Archive, FindsStatementsAndThePointBeforeThem) {
  archive(run(2, 3) + ddl({4, 4, "CREATE USER u IDENTIFIED BY 'hunter2'"}));
  archive(ddl({6, 6, "DROP TABLE `orders`"}) + rows({.sequence = 7, .database = "skep"}));
  const auto find = [&](const protocol::EventQuery& query) {
    return find_events(repository, catalog(), query)->events;
  };
  EXPECT_EQ(restore(find({"drop  table shop.orders"}).at(0).before.value()), "2 3 4");
  EXPECT_EQ(find({"insert"}).size(), 2U);
  EXPECT_EQ(find({.match = "shop.t", .until = second(2)}).size(), 1U);
  EXPECT_EQ(find({.since = second(4)}).size(), 2U);
  EXPECT_EQ(find({.match = "insert", .limit = 1}).at(0).gtid, "700-7000-3");
  EXPECT_TRUE(find({"hunter2"}).empty());
}

}  // namespace
}  // namespace skep::backup::binlog::sample
