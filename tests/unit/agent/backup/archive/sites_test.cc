// The archive of a replica cluster, and the export from a former primary.

#include "agent/backup/archive/events.h"
#include "agent/backup/archive/unreplicated.h"
#include "common/reasons/backup.h"
#include "common/strings.h"
#include "tests/unit/agent/backup/archive/archive_fixture.h"

namespace skep::backup::binlog::sample {
namespace {

/// The cluster was site 0 and has archived up to transaction 4. It was then seeded as site 1, whose
/// primary is site 2.
class SeededArchive : public Archive {
 protected:
  static constexpr protocol::BinlogIdentity kOwn = protocol::binlog_identity(1);
  static constexpr protocol::BinlogIdentity kPrimary = protocol::binlog_identity(2);

  SeededArchive() {
    archive(run(2, 4));
    timeline[0] = '0';
    domain = kOwn.domain;
    archiver.reset();
    replace_binlogs(own_rows(1) + primary_rows(90));
    back_up(21);
  }

  /// It commits at second 20 + `sequence`.
  static std::string own_rows(std::uint32_t sequence) {
    return rows(
        {.sequence = sequence, .time = 20 + sequence, .database = "skep", .domain = kOwn.domain});
  }

  static std::string primary_rows(std::uint64_t sequence) {
    return rows({.sequence = sequence, .time = 10, .domain = kPrimary.domain});
  }
};

TEST_F(SeededArchive, ReplaysThePrimarysTransactionsBetweenItsOwn) {
  const std::string local = ddl({.sequence = 50, .domain = kOwn.local_domain});
  EXPECT_EQ(archive(primary_rows(91) + own_rows(2) + local + primary_rows(500) + own_rows(3)),
            Reason::None);
  EXPECT_FALSE(archiver->run().has_holes());
  EXPECT_EQ(restore(), "91 2 500 3");
  EXPECT_EQ(restore({.to_time = second(23)}), "91 2");
}

TEST_F(SeededArchive, TheDomainOfAGtidChoosesTheTimeline) {
  archive(primary_rows(91) + own_rows(2) + own_rows(3) + own_rows(4));
  EXPECT_EQ(restore({.to_gtid = "700-7000-3"}), "2 3");
  EXPECT_EQ(restore({.to_gtid = "702-7001-3"}), "91 2 3");
  EXPECT_EQ(restore({.to_gtid = "704-7002-3"}), "RestoreTargetOutOfRange");
  EXPECT_EQ(restore({first_backup, {}, "702-7001-3"}), "RestoreTargetOutOfRange");
}

TEST_F(SeededArchive, ASearchLeavesOutTheFollowersPosition) {
  const std::string position = rows({.sequence = 92,
                                     .time = 10,
                                     .database = "mysql",
                                     .domain = kPrimary.domain,
                                     .table = "gtid_slave_pos"});
  archive(primary_rows(91) + position + own_rows(2));
  const auto found = find_events(repository, catalog(), {.since = second(10)}).value();
  ASSERT_EQ(found.events.size(), 2U);
  EXPECT_EQ(sequence_of(found.events.back().gtid), 91U);
}

TEST(GtidList, HasOneNumberForADomain) {
  EXPECT_EQ(sequence_in("70-1-5, 700-7000-42,702-7001-9", 700), 42U);
  EXPECT_FALSE(sequence_in("702-7001-9,700-x", 700));
  EXPECT_FALSE(sequence_in("", 700));
}

class UnreplicatedExport : public Archive {
 protected:
  /// Returns the sequence numbers that are exported, or the reason of the failure.
  std::string export_after(std::uint64_t replicated) {
    std::string exported;
    const auto count =
        export_unreplicated(directory.path(), domain, replicated, [&](std::string_view bytes) {
          exported += bytes;
          return Result<void>{};
        });
    if (!count) {
      EXPECT_EQ(exported, "");
      return std::string(to_string(count.error().reason));
    }
    std::vector<std::string> numbers;
    const auto visit = [&](const Transaction& transaction) {
      numbers.push_back(std::to_string(transaction.gtid.sequence));
      return Next::Continue;
    };
    EXPECT_GE(exported.size(), file_start().size());
    EXPECT_TRUE(parse(exported, {visit}));
    EXPECT_EQ(numbers.size(), *count);
    return join(numbers, " ");
  }
};

TEST_F(UnreplicatedExport, HasOnlyWhatApplicationsCommittedHere) {
  append(run(2, 3) + rows({.sequence = 4, .database = "skep"}) + rotation());
  start_next_file();
  append(rows({.sequence = 90, .domain = 702}) +
         ddl({.sequence = 50, .domain = kIdentity.local_domain}) + ddl({6}));
  EXPECT_EQ(export_after(2), "3 6");
  EXPECT_EQ(export_after(5), "6");
  EXPECT_EQ(export_after(6), "");
}

TEST_F(UnreplicatedExport, GoesOnAfterAPowerCutThatResetsTheCount) {
  append(run(2, 4) + rows({5}).substr(0, 60) + std::string(100, '\0'));
  start_next_file();
  append(rows({1}));
  EXPECT_EQ(export_after(3), "4 1");
}

TEST_F(UnreplicatedExport, FailsIfTransactionsMayBeMissing) {
  replace_binlogs(run(5, 6));
  EXPECT_EQ(export_after(4), "5 6");
  EXPECT_EQ(export_after(3), "BinlogGap");
  append(std::string(100, '\0'));
  start_next_file();
  append(rows({9}));
  EXPECT_EQ(export_after(5), "BinlogGap");
  replace_binlogs("");
  EXPECT_EQ(export_after(5), "BinlogGap");
}

}  // namespace
}  // namespace skep::backup::binlog::sample
