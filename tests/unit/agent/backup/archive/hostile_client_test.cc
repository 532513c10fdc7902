// What a client without privileges can do to the binlog. See binlog.md for the real sequences.

#include "agent/backup/archive/wraparound_guard.h"
#include "common/reasons/backup.h"
#include "tests/unit/agent/backup/archive/archive_fixture.h"

namespace skep::backup::binlog::sample {
namespace {

/// Returns the transaction that commits at second `seqno`, and has any sequence number.
std::string numbered(std::uint32_t seqno, std::uint64_t sequence) {
  return rows({.sequence = sequence, .time = seqno, .seqno = seqno});
}

std::string truncation(std::uint64_t sequence) {
  return ddl({sequence, 1, "TRUNCATE t"});
}

TEST_F(Archive, WraparoundIsAGapThatABackupCloses) {
  archive(run(2, 3) + numbered(4, UINT64_MAX) + numbered(5, 0) + numbered(6, 1));
  EXPECT_EQ(archive(), Reason::BinlogGap);
  EXPECT_EQ(restore(), "2 3");
  append(numbered(7, 900));
  back_up(7);
  EXPECT_EQ(archive(numbered(8, 901) + numbered(9, 902)), Reason::None);
  EXPECT_EQ(restore(), "901 902");
  EXPECT_EQ(restore({.to_time = second(9)}), "901");
  EXPECT_EQ(restore({.to_time = second(5)}), "RestoreTargetOutOfRange");
  EXPECT_EQ(restore({.to_gtid = "700-7000-901"}), "901");
  EXPECT_EQ(restore({.to_gtid = "700-7000-3"}), "2 3");
}

TEST_F(Archive, ShortJumpNeedsNoBackup) {
  EXPECT_EQ(archive(numbered(2, 1'000'000'000) + numbered(3, 1'000'000'001)), Reason::None);
  EXPECT_EQ(restore(), "1000000000 1000000001");
}

TEST_F(Archive, RepeatedJumpsBackInOneFileEachEndAChain) {
  archive(run(2, 4));
  for (const std::uint32_t seqno : {2'000U, 3'000U}) {
    now.utc = second(static_cast<int>(seqno) + 10);
    EXPECT_EQ(archive(numbered(seqno, 2)), Reason::BinlogGap);
    const std::string backup = back_up(static_cast<int>(seqno) + 1);
    EXPECT_EQ(archive(numbered(seqno + 2, 3) + numbered(seqno + 3, 4)), Reason::None);
    archiver.reset();
    EXPECT_EQ(archive(numbered(seqno + 4, 5)), Reason::None);
    EXPECT_EQ(restore(), "3 4 5");
    EXPECT_EQ(restore({.to_gtid = "700-7000-3"}), "RestoreTargetAmbiguous");
    EXPECT_EQ(restore({backup, {}, "700-7000-3"}), "3");
  }
}

TEST_F(Archive, BackupAtTheHighestNumberDoesNotStopArchiving) {
  append(numbered(2, UINT64_MAX));
  back_up(2);
  EXPECT_EQ(archive(numbered(3, 0) + numbered(4, 1)), Reason::BinlogGap);
  back_up(4);
  EXPECT_EQ(archive(numbered(5, 2)), Reason::None);
  EXPECT_EQ(restore(), "2");
}

TEST_F(Archive, TimeSetAheadDoesNotCoverTheGap) {
  archive(rows({2, 1'200}));
  EXPECT_EQ(archive(numbered(1'006, 0)), Reason::BinlogGap);
  EXPECT_EQ(restore({.to_time = second(1'100)}), "RestoreTargetOutOfRange");
  const std::string later = back_up(1'011);
  EXPECT_EQ(resolve_target(repository, catalog(), {})->backup.id(), later);
}

// DDL moves only the count of its own member. On the other, GTID 4 is the next TRUNCATE.
TEST_F(Archive, EqualStatementsWithTheSameGtidAreToldApart) {
  archive(truncation(4));
  archiver.reset();
  replace_binlogs(rows({1}) + truncation(2) + rows({3}) + rotation());
  start_next_file();
  EXPECT_EQ(archive(truncation(4) + rows({5})), Reason::BinlogGap);
  EXPECT_EQ(restore(), "4");
}

TEST_F(Archive, SuccessorContinuesAfterDdlWhereverItsFilesEnd) {
  archive(truncation(2) + truncation(3));
  archiver.reset();
  replace_binlogs(rows({1}) + rotation());
  start_next_file();
  append(truncation(2) + rotation());
  start_next_file();
  append(truncation(3));
  const std::string backup = back_up(3);
  EXPECT_EQ(catalog().find_backup(backup)->fingerprint, catalog().segments[0].last_fingerprint);
  EXPECT_EQ(archive(rows({4})), Reason::None);
  EXPECT_EQ(restore(), "4");
  EXPECT_EQ(restore({first_backup, {}, "700-7000-4"}), "2 3 4");
}

TEST_F(Archive, HalfAnAlterIsLeftToAnotherMember) {
  const std::string start = ddl({.sequence = 2, .extra_flags = 2});
  const std::string commit =
      ddl({.sequence = 1, .domain = kIdentity.local_domain, .extra_flags = 4});
  EXPECT_EQ(archive(start + commit + rows({3})), Reason::BinlogGap);
  archiver.reset();
  replace_binlogs(rows({1}) + ddl({2}) + rows({3}));
  EXPECT_EQ(archive(), Reason::None);
  EXPECT_EQ(restore(), "2 3");

  repository.entries.rbegin()->second.content = file_start() + start + rows({3});
  EXPECT_EQ(restore(), "BinlogArchiveMismatch");
}

TEST_F(Archive, RecordsOfSkep10AreContinuedAndRestored) {
  archive(truncation(2));
  auto& fingerprint =
      std::get<SegmentRecord>(repository.entries.rbegin()->second.record).last_fingerprint;
  fingerprint.erase(fingerprint.find('@'));
  archiver.reset();
  EXPECT_EQ(archive(truncation(3) + rows({4})), Reason::None);
  EXPECT_EQ(restore(), "2 3 4");

  SegmentRecord wrapped = catalog().segments[0];
  wrapped.first = 0;
  EXPECT_FALSE(decode_tags(encode_tags(wrapped)));
}

TEST_F(Archive, FileWithTheNumberZeroMustBeRotated) {
  WraparoundGuard guard;
  EXPECT_FALSE(guard.must_rotate(directory.path()));
  append(numbered(2, UINT64_MAX) + numbered(3, 0) + numbered(4, 900));
  EXPECT_TRUE(guard.must_rotate(directory.path()));
  EXPECT_TRUE(guard.must_rotate(directory.path()));
  start_next_file();
  EXPECT_FALSE(guard.must_rotate(directory.path()));
}

}  // namespace
}  // namespace skep::backup::binlog::sample
