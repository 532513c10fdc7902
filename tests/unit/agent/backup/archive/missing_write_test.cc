#include "agent/backup/archive/missing_write.h"

#include "agent/backup/restic/snapshot_tags.h"
#include "agent/backup/retention/retention.h"
#include "common/reasons/backup.h"
#include "common/strings.h"
#include "tests/unit/agent/backup/archive/archive_fixture.h"

namespace skep::backup::binlog::sample {
namespace {

/// The backup node has archived 2, 3, 5 and 6.
class MissingWriteTest : public Archive {
 protected:
  MissingWriteTest() {
    archive(run(2, 3));
    archive(run(5, 6));
  }

  /// Returns the number of what a member with these transactions finds missing, or 0.
  std::uint64_t check_on_peer(const std::string& transactions) {
    std::ofstream(peer / binlog_name(1)) << file_start() + transactions;
    const auto gap =
        find_missing_write(repository, peer.path(), domain, timeline, archiver->run()).value();
    if (!gap) return 0;
    EXPECT_TRUE(repository.add(*gap));
    return gap->sequence;
  }

  test::TempDirectory peer;
};

TEST_F(MissingWriteTest, ANumberThatNoMemberUsedIsHarmlessAndCostsNoDownload) {
  EXPECT_EQ(archiver->run(), (ArchivedRun{.since = 1, .last = 6, .transactions = 4}));
  repository.failure = Error{};
  EXPECT_EQ(check_on_peer(run(1, 3) + run(5, 9)), 0U);
}

TEST_F(MissingWriteTest, AMemberThatCountsDifferentlyProvesNothing) {
  EXPECT_EQ(check_on_peer(run(1, 2) + rows({.sequence = 3, .seqno = 77}) + run(4, 6)), 0U);
}

TEST_F(MissingWriteTest, WhatAFollowerAddsIsNotMissing) {
  const std::string of_primary = rows({.sequence = 4, .domain = 702});
  const std::string position =
      rows({.sequence = 4, .database = "mysql", .table = "gtid_slave_pos"});
  EXPECT_EQ(check_on_peer(run(1, 3) + of_primary + position + run(5, 6)), 0U);
}

TEST_F(MissingWriteTest, EndsTheArchiveUntilALaterBackup) {
  EXPECT_EQ(check_on_peer(run(1, 6)), 4U);
  EXPECT_EQ(restore(), "2 3");
  EXPECT_EQ(archive(rows({7})), Reason::BinlogGap);
  archiver.reset();
  EXPECT_EQ(archive(), Reason::BinlogGap);
  EXPECT_EQ(restore({.to_gtid = "700-7000-6"}), "RestoreTargetOutOfRange");

  back_up(7);
  EXPECT_EQ(archive(run(8, 9)), Reason::None);
  EXPECT_EQ(archive(rows({10})), Reason::None);
  EXPECT_EQ(restore(), "8 9 10");
  EXPECT_EQ(restore({.to_gtid = "700-7000-3"}), "2 3");
}

TEST_F(MissingWriteTest, ShowsAStatementWithoutItsPasswordAndBlamesNoSetting) {
  const std::string statement = "ALTER USER CURRENT_USER() IDENTIFIED BY 'hunter2'";
  EXPECT_EQ(check_on_peer(run(1, 3) + ddl({.sequence = 4, .text = statement}) + run(5, 6)), 4U);
  const GapRecord gap = catalog().gaps.at(0);
  EXPECT_EQ(std::get<GapRecord>(decode_tags(encode_tags(gap)).value()).statement,
            "ALTER USER CURRENT_USER() IDENTIFIED BY <hidden>");
  EXPECT_EQ(archive(), Reason::BinlogGap);
  EXPECT_TRUE(last_error.message.ends_with(gap.statement)) << last_error.message;
  EXPECT_FALSE(contains(last_error.explanation.cause, "sql_log_bin"));
}

TEST_F(MissingWriteTest, NamesTheTableOfAWriteButNotItsValues) {
  EXPECT_EQ(check_on_peer(run(1, 6)), 4U);
  EXPECT_EQ(archive(), Reason::BinlogGap);
  EXPECT_EQ(last_error.explanation.evidence.back(), "it changes rows of shop.t");
  EXPECT_EQ(catalog().gaps.at(0).statement, "");
}

TEST_F(MissingWriteTest, MaintenanceIsNotMissedAndHidesNoWrite) {
  const std::string analysis = ddl({.sequence = 4, .text = "/* cron */ analyze table t"});
  EXPECT_EQ(check_on_peer(run(1, 3) + analysis + run(5, 6)), 0U);
  archive(rows({9}));
  const std::string flush = ddl({.sequence = 7, .text = "FLUSH TABLES"});
  EXPECT_EQ(check_on_peer(run(1, 3) + analysis + run(5, 6) + flush + run(8, 9)), 8U);
}

TEST_F(MissingWriteTest, ItsRecordOutlivesTheSegmentsThatItHides) {
  check_on_peer(run(1, 6));
  back_up(7);
  protocol::BackupSettings settings;
  const auto prune = [&] {
    EXPECT_TRUE(repository.forget(plan_retention(catalog(), settings, now.utc).snapshots));
  };
  prune();
  EXPECT_FALSE(catalog().behind_gaps.empty());
  settings.backup.keep.binlogs = {};
  prune();
  EXPECT_EQ(catalog().gaps.size(), 1U);
  prune();
  EXPECT_TRUE(catalog().gaps.empty());
  EXPECT_EQ(restore({.to_gtid = "700-7000-5"}), "RestoreTargetOutOfRange");
}

}  // namespace
}  // namespace skep::backup::binlog::sample
