// Statements that the members log differently, or that a replica applies differently.

#include "agent/backup/binlog/replay_patcher.h"
#include "agent/backup/binlog/statement.h"
#include "common/reasons/backup.h"
#include "common/strings.h"
#include "tests/unit/agent/backup/archive/archive_fixture.h"

namespace skep::backup::binlog::sample {
namespace {

using std::string_literals::operator""s;

/// As MariaDB 11.8 logs them: options, sql_mode, catalog and character sets.
std::string session_variables(std::uint32_t options = 0x01000000) {
  return "\0"s + bytes_of(options) + "\1\0\0\x20\x54\0\0\0\0"s + "\6\3std" + "\4-\0-\0-\0"s;
}

TEST(StatementExcerpt, ShowsNoLiteralWhereverItIs) {
  for (const std::string before :
       {"ALTER USER u IDENTIFIED BY ", "CREATE SERVER s OPTIONS (TOKEN ", "/* it's */ GRANT ",
        "CREATE PROCEDURE p() SET @key = _binary", "ALTER TABLE `it's` COMMENT "}) {
    for (const std::string literal : {"'5ec2e7'", "\"5ec2e7\"", "0x5ec2e7", "x'5ec2e7'",
                                      "'\\'5ec2e7'", "'''5ec2e7'", "'\\' '5ec2e7'"}) {
      for (std::size_t padding = 0; padding < 250; ++padding) {
        const std::string shown = statement_excerpt(before + std::string(padding, ' ') + literal);
        ASSERT_FALSE(contains(shown, "5e")) << shown;
      }
    }
  }
  EXPECT_EQ(statement_excerpt("-- password: a\nDROP\n\x1b TABLE t"), "DROP TABLE t");
  EXPECT_LT(statement_excerpt("CREATE TABLE " + std::string(9'999, 'a')).size(), 250U);
}

TEST(StatementKinds, AreNotFooledByNamesOrComments) {
  EXPECT_TRUE(is_maintenance("# nightly\nOPTIMIZE TABLE t"));
  for (const char* other : {"/* analyze */ DROP TABLE t", "/*!DROP TABLE*/ flush", "/*", ""}) {
    EXPECT_FALSE(is_maintenance(other)) << other;
  }
  EXPECT_TRUE(changes_current_account("drop user current_user"));
  for (const char* other : {"GRANT SELECT ON app.current_user TO u", "DROP ROLE `current_role`",
                            "CREATE DEFINER = CURRENT_USER VIEW v AS SELECT CURRENT_USER()"}) {
    EXPECT_FALSE(changes_current_account(other)) << other;
  }
}

TEST_F(Archive, AGrantToCurrentUserIsArchivedOnlyFromTheClientsMember) {
  Change grant{.sequence = 3,
               .text = "GRANT SELECT ON app.* TO CURRENT_USER()",
               .variables = session_variables()};
  archive(rows({2}) + ddl(grant) + rows({4}));
  EXPECT_EQ(archive(), Reason::BinlogGap);
  EXPECT_TRUE(last_error.message.ends_with(grant.text)) << last_error.message;
  EXPECT_EQ(restore(), "2");

  grant.variables += "\x0b\3app\1%";
  archiver.reset();
  replace_binlogs(run(1, 2) + ddl(grant) + rows({4}));
  EXPECT_EQ(archive(), Reason::None);
  EXPECT_EQ(restore(), "2 3 4");
}

TEST_F(Archive, AStatementWithAnEarlierGtidIsShownAndBlamesNoSetting) {
  archive(rows({3}) + ddl({.sequence = 2, .text = "DROP TRIGGER IF EXISTS g"}));
  EXPECT_EQ(archive(), Reason::BinlogGap);
  EXPECT_TRUE(last_error.message.ends_with("DROP TRIGGER IF EXISTS g")) << last_error.message;
  EXPECT_FALSE(contains(last_error.explanation.cause, "wsrep_gtid_seq_no"));
}

TEST_F(Archive, ARenameIsReplayedAsIfItsTableMayBeMissing) {
  const auto statements = [](std::uint32_t rename_options) {
    return ddl({.sequence = 2,
                .text = "RENAME TABLE a TO b",
                .variables = session_variables(rename_options)}) +
           ddl({.sequence = 3, .text = "RENAME USER a TO b", .variables = session_variables()});
  };
  archive(statements(0x01000000));
  EXPECT_EQ(restore(), "2 3");
  EXPECT_EQ(replayed, file_start() + statements(0x11000000));
}

TEST(ReplayPatcher, TurnsOnUniqueChecksInEventsOfAnySize) {
  const auto transaction = [](std::uint16_t flags, std::size_t size) {
    const std::string body = std::string(6, '\xff') + bytes_of(flags) + std::string(size, '\xff');
    return gtid_event({1}, false) + event(EventType::WriteRows, body) +
           event(EventType::UpdateRows, body) + event(EventType::Xid, std::string(8, '\xff'));
  };
  for (const std::size_t size : {std::size_t{1}, 5 * kMaxBodySize}) {
    for (const std::size_t piece : {std::size_t{7}, SIZE_MAX}) {
      ReplayPatcher patcher;
      std::string output;
      const Sink append = [&](std::string_view bytes) -> Result<void> {
        output += bytes;
        return {};
      };
      const Visitor visitor{
          .on_transaction = [](const Transaction&) { return Next::Continue; },
          .on_event = [&](const Event& next) { patcher.begin(next); },
          .on_bytes = [&](const Transaction&,
                          std::string_view bytes) { return patcher.write(bytes, append); }};
      EXPECT_TRUE(parse(file_start() + transaction(7, size), visitor, piece));
      EXPECT_TRUE(output == transaction(3, size)) << size << " in pieces of " << piece;
    }
  }
}

}  // namespace
}  // namespace skep::backup::binlog::sample
