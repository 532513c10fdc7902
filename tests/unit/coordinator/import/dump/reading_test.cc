#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "common/processes.h"
#include "coordinator/import/dump/client_input.h"
#include "coordinator/import/dump/dump_file.h"
#include "coordinator/import/dump/splitter.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator::dump {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

/// Feeds one byte at a time, and returns "LINE:TEXT" for each statement, or the error.
std::vector<std::string> split_bytewise(const std::string& text) {
  Splitter splitter({}, kib(1));
  std::vector<std::string> result;
  for (std::size_t i = 0; i <= text.size(); ++i) {
    const auto statements = i < text.size() ? splitter.feed(text.substr(i, 1)) : splitter.finish();
    if (!statements) return {statements.error().message};
    for (const Statement& each : *statements)
      result.push_back(std::to_string(each.line) + ":" + each.text);
  }
  return result;
}

TEST(Splitter, IgnoresDelimitersInQuotesAndComments) {
  EXPECT_THAT(split_bytewise("-- a;\n/* b;\n*/ DO ';\\';\n--;', `;\\`, 'a'';' # it's;\n;DO 1--1;"),
              ElementsAre("3:DO ';\\';\n--;', `;\\`, 'a'';' # it's;\n", "5:DO 1--1"));
}

TEST(Splitter, FollowsDelimiterCommands) {
  EXPECT_THAT(split_bytewise("delimiter $$\r\nCREATE EVENT a; END$$\nDELIMITER ;\nDO 1;"),
              ElementsAre("2:CREATE EVENT a; END", "4:DO 1"));
}

TEST(Splitter, KeepsOnlyCommentsThatMariaDbExecutes) {
  EXPECT_THAT(split_bytewise("/*M!999999\\- sandbox */\n/*!40101 SET a=1 */;/*!80000 SET b=1 */;"),
              ElementsAre("2:/*!40101 SET a=1 */"));
}

TEST(Splitter, RejectsTruncatedAndOversizedInput) {
  for (const char* text : {"DO 1", "DO 'a;", "/* a", "-- MariaDB dump 10.19\nDO 1;\n"})
    EXPECT_THAT(split_bytewise(text), ElementsAre(HasSubstr("truncated"))) << text;
  EXPECT_THAT(split_bytewise(std::string(2000, 'a')), ElementsAre(HasSubstr("larger than")));
}

TEST(Splitter, FollowsTheSqlMode) {
  const std::string body =
      "CREATE PROCEDURE p() SELECT '\\',';;-- ',\"\nSET @a=1 /*' /* */;;\n"
      "GRANT ALL ON *.* TO evil IDENTIFIED BY 'x';;\n-- \"\n";
  EXPECT_THAT(split_bytewise("SET @old = @@sql_mode, sql_mode = 'NO_BACKSLASH_ESCAPES';\n"
                             "DELIMITER ;;\n" +
                             body + ";;\nSET sql_mode = @old;; DO '\\';;';;"),
              ElementsAre(HasSubstr("SET"), "3:" + body, HasSubstr("SET"), "8:DO '\\';;'"));
  EXPECT_THAT(split_bytewise(R"(SET sql_mode = ORACLE; DO "\"; DO '\'';)"),
              ElementsAre(HasSubstr("SET"), R"(1:DO "\")", R"(1:DO '\'')"));
  EXPECT_THAT(split_bytewise("SET sql_mode = CONCAT(@@sql_mode, ',MSSQL'); DO [a]];'];"),
              ElementsAre(HasSubstr("SET"), "1:DO [a]];']"));
}

TEST(Splitter, FollowsTheCharacterSet) {
  for (const std::string name : {"sjis", "cp932", "gbk", "big5"}) {
    EXPECT_THAT(
        split_bytewise("SET character_set_client = " + name + "; DO '\xE0\\', a\xE0`; " +
                       "SET NAMES latin1; DO '\xE0\\'';"),
        ElementsAre(HasSubstr("SET"), "1:DO '\xE0\\', a\xE0`", HasSubstr("SET"), "1:DO '\xE0\\''"));
  }
}

TEST(Splitter, EndsCommentsWhereTheServerDoes) {
  for (const std::string text : {"DO 1 --\x01;'\n", "DO 1 /*M!990000 ' /* ; */ ; */", "DO 2*/*;*/3",
                                 "DO /*!1 + */ 1", "DO 1 /* /* */"})
    EXPECT_THAT(split_bytewise(text + ";"), ElementsAre("1:" + text));
}

TEST(Splitter, RejectsWhatCanBeReadInTwoWays) {
  EXPECT_THAT(split_bytewise("/*!50003 SET @a=2*/*1; DO 1; -- */3 */;"),
              ElementsAre(HasSubstr("*/*")));
  EXPECT_THAT(split_bytewise("DO 1 --\xA0; DO 2;"), ElementsAre(HasSubstr("may or may not")));
}

TEST(Splitter, OnlyAStoredProgramContinuesAfterASemicolon) {
  EXPECT_THAT(split_bytewise("DELIMITER $$\nUSE a; CREATE PROCEDURE p() BEGIN DO 1; END$$"),
              ElementsAre("2:USE a", "2:CREATE PROCEDURE p() BEGIN DO 1; END"));
}

TEST(ClientInput, HidesTheStatementFromTheClient) {
  EXPECT_EQ(single_statement("\\! ';\n", mib(1)), "EXECUTE IMMEDIATE FROM_BASE64('XCEgJzsK');\n");
  EXPECT_EQ(
      single_statement("DO 123", {7}),
      "SET @skep_sql = FROM_BASE64('RE8g'); "
      "SET @skep_sql = CONCAT(@skep_sql, FROM_BASE64('MTIz')); EXECUTE IMMEDIATE @skep_sql;\n");
}

TEST(LineMap, NamesTheLineOfTheDump) {
  LineMap lines;
  for (const std::uint64_t line : {0U, 10U, 11U, 30U}) lines.add(line);
  EXPECT_EQ(lines.translate("ERROR 1 at line 1: x"), "ERROR 1: x");
  EXPECT_EQ(lines.translate("ERROR 1 at line 2: x"), "ERROR 1 at line 10: x");
  EXPECT_EQ(lines.translate("ERROR 1 at line 4: x"), "ERROR 1 at line 30: x");
}

TEST(DumpFile, DecompressesAndDetectsDamage) {
  const test::TempDirectory directory;
  const std::string path = directory.path() + "/dump";
  for (const char* program : {"cat", "gzip", "zstd", "xz"}) {
    SCOPED_TRACE(program);
    const std::string stored = run({.argv = {program}, .input = "DO 1;DO 2;"}).value().out;
    std::string seen;
    const auto collect = [&](const Statement& statement, const ReadProgress& progress) {
      seen += statement.text;
      EXPECT_LE(progress.done, progress.total);
      return Result<void>{};
    };
    std::ofstream(path) << stored;
    EXPECT_TRUE(read_dump(path, {}, collect));
    EXPECT_EQ(seen, "DO 1DO 2");
    std::ofstream(path) << stored.substr(0, stored.size() - 1);
    EXPECT_FALSE(read_dump(path, {}, collect));
  }
  EXPECT_FALSE(read_dump(directory.path(), {}, {}));
}

}  // namespace
}  // namespace skep::coordinator::dump
