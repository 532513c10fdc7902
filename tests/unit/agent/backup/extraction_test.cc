// What a copy of one database leaves out, and how its rows become statements. The scenario
// restore-every-type shows that MariaDB makes equal rows of them.

#include "agent/backup/restore/extraction.h"

#include <gtest/gtest.h>

#include "common/strings.h"

namespace skep::backup::extraction_test {
namespace {

std::string notes_of(const Extraction& plan) {
  return join(describe_differences(plan.differences), "\n");
}

TEST(Extraction, RemovesLinksToLiveDataAndNamesThem) {
  const Extraction plan = plan_extraction("shop",
                                          {{"database", "shop", "utf8mb4_bin"},
                                           {"table", "t", "BASE TABLE", "InnoDB", "16384"},
                                           {"view", "v`", "NULL"},
                                           {"view", "a", "NULL"},
                                           {"external foreign key", "t", "fk"},
                                           {"sequence default", "t", "id"},
                                           {"trigger", "audited", "0"}},
                                          true);
  EXPECT_EQ(plan.tables.size(), 1U);
  EXPECT_TRUE(
      plan.statements.ends_with("ALTER TABLE `t` DROP FOREIGN KEY `fk`;\n"
                                "ALTER TABLE `t` ALTER `id` DROP DEFAULT;\n"));
  EXPECT_EQ(notes_of(plan),
            "Left out the defaults that use a sequence: t.id.\n"
            "Left out the foreign keys to other databases: t.fk.\n"
            "Left out the triggers: audited.\n"
            "Left out the views: a, v`.");
  EXPECT_EQ(drop_views("shop", {{"view", "v`", "0"}}), "DROP VIEW `shop`.`v```;\n");
  EXPECT_EQ(plan_extraction("shop", {}, true).collation, "");
}

TEST(Extraction, NamesHistoryThatCannotBeInserted) {
  const std::vector<SqlRow> objects{
      {"table", "by_id", "SYSTEM VERSIONED", "InnoDB", "0"},
      {"table", "by_time", "SYSTEM VERSIONED", "InnoDB", "0"},
      {"column", "by_id", "e", "bigint", "bigint(20) unsigned", "NULL", "ROW END"},
      {"column", "by_time", "e", "timestamp", "timestamp(6)", "NULL", "ROW END"}};
  const Extraction plan = plan_extraction("shop", objects, true);
  EXPECT_FALSE(plan.tables.at(0).copies_history);
  EXPECT_TRUE(plan.tables.at(1).copies_history);
  EXPECT_EQ(plan.tables.at(1).row_end, "e");
  EXPECT_TRUE(notes_of(plan).ends_with("transaction IDs, of: by_id."));

  const Extraction restricted = plan_extraction("shop", objects, false);
  EXPECT_FALSE(restricted.tables.at(1).copies_history);
  EXPECT_TRUE(notes_of(restricted).ends_with("forbids to insert, of: by_time."));
}

TEST(TableCopy, PutsBackWhatShowCreateTableCannotPrint) {
  const std::vector<SourceTable> tables{
      {.name = "t",
       .columns = {{"a", "varchar", "varchar(1)", "'!'"}, {"e", "enum", "enum('?','?')", "'?'"}}}};
  const SqlRow shown{"t",
                     "CREATE TABLE `t` (\n  `a` varchar(1) DEFAULT '!',\n"
                     "  `e` enum('?','?') DEFAULT '?'\n)"};
  const auto statements = create_statements(tables, {shown, {"B2", "x'B1',x'B2'"}});
  EXPECT_TRUE(statements.value().at(0).ends_with("`e` enum(x'B1',x'B2') DEFAULT x'B2'\n)"));
  EXPECT_FALSE(create_statements(tables, {shown}));
}

std::string record(const std::string& text) {
  return text + '\t' + '\0' + '\n';
}

struct InsertWriterTest : testing::Test {
  std::vector<SourceTable> tables{{.name = "a", .columns = {{"i", "int"}}},
                                  {.name = "b", .copies_history = true}};
  std::vector<std::string> statements;
  InsertWriter writer{tables, [this](std::string_view statement) {
                        statements.emplace_back(statement);
                        return Result<void>{};
                      }};
};

TEST_F(InsertWriterTest, AcceptsItsInputInAnyPieces) {
  const std::string output = record("0") + record("('\n1\n')") + record("(NULL)") + record("1") +
                             record("empty period") + record("('2020',DEFAULT)");
  for (const char c : output) ASSERT_TRUE(writer.add({&c, 1}));
  ASSERT_TRUE(writer.finish());
  EXPECT_EQ(join(statements, ";"),
            "INSERT INTO `a` (`i`) VALUES ('\n1\n'),(NULL);"
            "INSERT INTO `b` (`row_start`,`row_end`) VALUES ('2020',DEFAULT)");
  EXPECT_EQ(writer.tables_with_empty_periods(), std::set<std::string>{"b"});
}

TEST_F(InsertWriterTest, GivesALargeRowAStatementOfItsOwn) {
  const std::string large = "('" + std::string(mib(2).count, 'x') + "')";
  ASSERT_TRUE(writer.add(record("0") + record("(1)") + record(large) + record("(2)")));
  ASSERT_TRUE(writer.finish());
  ASSERT_EQ(statements.size(), 3U);
  EXPECT_TRUE(statements[1] == "INSERT INTO `a` (`i`) VALUES " + large);
}

TEST_F(InsertWriterTest, NeverSkipsARowSilently) {
  const auto added = writer.add(record("0") + record("NULL"));
  ASSERT_FALSE(added);
  EXPECT_TRUE(contains(added.error().message, "`a` is too large"));
  ASSERT_TRUE(writer.add("(1"));
  EXPECT_FALSE(writer.finish());
}

}  // namespace
}  // namespace skep::backup::extraction_test
