#include <gtest/gtest.h>

#include "agent/backup/binlog/search.h"
#include "tests/support/sample_binlog.h"

namespace skep::backup::binlog::sample {
namespace {

/// Returns the number of whole transactions, or -1 for malformed input.
int count_transactions(std::string_view bytes) {
  int count = 0;
  const auto visit = [&](const Transaction&) {
    ++count;
    return Next::Continue;
  };
  return parse(bytes, {visit}) ? count : -1;
}

TEST(Binlog, ChecksumIsThatOfZlib) {
  EXPECT_EQ(crc32("123456789"), 0xcbf43926U);
  EXPECT_EQ(crc32("6789", crc32("12345")), 0xcbf43926U);
  EXPECT_EQ(crc32({}, 7), 7U);
}

TEST(Binlog, PartialTailIsNeitherATransactionNorAnError) {
  const std::string first = file_start() + ddl({1});
  const std::string both = first + rows({2});
  for (std::size_t size = 0; size < both.size(); ++size) {
    EXPECT_EQ(count_transactions(both.substr(0, size)), size < first.size() ? 0 : 1) << size;
  }
  EXPECT_EQ(count_transactions(both), 2);
}

TEST(Binlog, NoDamagedTransactionIsAccepted) {
  const std::string intact = file_start() + rows({1});
  for (std::size_t at = 0; at < intact.size(); ++at) {
    std::string damaged = intact;
    damaged[at] ^= 2;
    EXPECT_LE(count_transactions(damaged), 0) << at;
  }
  EXPECT_EQ(count_transactions(file_start() + gtid_event({1}, false) + rows({2})), -1);
}

TEST(Binlog, ReadsAFileThatIsInUse) {
  std::string bytes = file_start() + rows({1});
  bytes[kMagic.size() + 17] = 1;
  EXPECT_EQ(count_transactions(bytes), 1);
}

TEST(Binlog, StatementsArePrintedWithoutPasswordsOrControlCharacters) {
  EXPECT_EQ(printable_statement("create user 'u' Identified\nby 'it''s'"),
            "create user 'u' Identified by <hidden>");
  EXPECT_EQ(printable_statement("UPDATE u SET password=1234"), "UPDATE u SET password=<hidden>");
  EXPECT_EQ(printable_statement("DROP\x1b\xc2\x9b TABLE passwords"), "DROP TABLE passwords");
}

TEST(Binlog, ParsesExactlyOneGtid) {
  EXPECT_EQ(protocol::parse_gtid("700-7000-42"), (protocol::Gtid{700, 7000, 42}));
  for (const char* text : {"", "1-2", "1-2-3-", "1-2-3,4-5-6", "1-2-x", "4294967296-1-1"}) {
    EXPECT_FALSE(protocol::parse_gtid(text)) << text;
  }
}

}  // namespace
}  // namespace skep::backup::binlog::sample
