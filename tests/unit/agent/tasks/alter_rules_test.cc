#include <gmock/gmock.h>

#include "agent/tasks/alter/rules.h"

namespace skep::agent::tasks::alter {
namespace alter_rules_test {

using testing::HasSubstr;

TEST(AlterText, RefusesWhatTheTrialWouldNotReveal) {
  for (const char* change :
       {"", "DROP PARTITION p0", "ADD a INT PARTITION BY HASH (id)", "RENAME TO other", "rename x",
        "ADD a INT, ALGORITHM=COPY", "ADD a INT; DROP TABLE t", "/*! DISCARD TABLESPACE */",
        "DROP SYSTEM VERSIONING", "ADD a INT REFERENCES p (id)", "COMMENT 'a\\', RENAME x'"}) {
    EXPECT_NE(object_to_text(change), "") << change;
  }
  for (const char* change : {"RENAME COLUMN a TO b", "ADD `partition` INT COMMENT 'rename; it'",
                             "ADD algorithm INT, ADD KEY (a, algorithm)", "FORCE -- rename"}) {
    EXPECT_EQ(object_to_text(change), "") << change;
  }
}

class AlterRules : public testing::Test {
 protected:
  std::string copy() { return object_to_copy({"my-shop", "orders"}, before, after); }
  bool copies(Column from, Column to) {
    before.columns["c"] = std::move(from);
    after.columns["c"] = std::move(to);
    return copy().empty();
  }
  static Column text(const char* type, std::uint64_t length, const char* set = "utf8mb4") {
    return {.type = type, .collation = std::string(set) + "_bin", .max_length = length};
  }

  Definition before = parse_definition({{"table", "BASE TABLE", "InnoDB", "16384"},
                                        {"column", "id", "int(11)", "NO", "", "", "", ""},
                                        {"column", "c", "int(11)", "YES", "NULL", "", "", ""},
                                        {"primary", "`id`"}});
  Definition after = before;
};

TEST_F(AlterRules, ACopyMayOnlyWidenAColumn) {
  const std::vector<std::pair<Column, Column>> widenings{
      {{"int(11)"}, {"bigint(20)"}},
      {{"int(10) unsigned"}, {"bigint(20)"}},
      {{"int(11)"}, {"int(11)", true}},
      {{"decimal(5,2)"}, {"decimal(7,3)"}},
      {{"datetime"}, {"datetime(6)"}},
      {text("varchar(10)", 10), text("varchar(300)", 300)},
      {text("varchar(10)", 10, "latin1"), text("varchar(10)", 10)},
      {text("text", 65'535, "latin1"), text("mediumtext", 16'777'215)},
      {text("enum('a')", 1), text("enum('a','b')", 1)}};
  for (const auto& [narrow, wide] : widenings) {
    EXPECT_TRUE(copies(narrow, wide)) << wide.type;
    EXPECT_FALSE(copies(wide, narrow)) << wide.type;
  }
  EXPECT_FALSE(copies({"int(11)"}, {"bigint(20) unsigned"}));
  EXPECT_FALSE(copies({"decimal(5,2)"}, {"decimal(5,3)"}));
  EXPECT_FALSE(copies(text("varchar(255)", 255), text("tinytext", 255)));
  EXPECT_FALSE(copies(text("text", 65'535, "latin1"), text("text", 65'535)));
}

TEST_F(AlterRules, ACopyMustNotBeAbleToDropRows) {
  after.other_keys.insert("`c`");
  EXPECT_EQ(copy(), "");
  after.checks.insert("`c` > 0");
  EXPECT_THAT(copy(), HasSubstr("check"));
  after.checks.clear();
  after.unique_keys.insert("`c`");
  EXPECT_THAT(copy(), HasSubstr("duplicates"));
  before.unique_keys = after.unique_keys;
  Column insensitive = text("varchar(9)", 9);
  insensitive.collation = "utf8mb4_general_ci";
  EXPECT_FALSE(copies(text("varchar(9)", 9), insensitive));
}

TEST_F(AlterRules, ACopyMustNotLoseAColumnATriggerOrAForeignKey) {
  after.columns["d"] = after.columns["c"];
  EXPECT_EQ(copy(), "");
  after.columns.erase("c");
  EXPECT_THAT(copy(), HasSubstr("renamed"));
  before.triggers["audit"] = "app@%";
  EXPECT_THAT(copy(), HasSubstr("trigger audit"));
  before.foreign_keys.insert("shop/items_ibfk_1");
  EXPECT_THAT(copy(), HasSubstr("items_ibfk_1"));
}

TEST_F(AlterRules, OnlyACopyMayFillAColumnWithComputedValues) {
  for (const char* constant : {"", "NULL", "-1.50", "'uuid()'", "b'1'"}) {
    after.columns["d"] = {.type = "text", .nullable = true, .default_value = constant};
    EXPECT_EQ(object_to_statement("ADD d", before, after), "") << constant;
  }
  for (const char* computed : {"uuid()", "current_timestamp(6)", "(rand() * 9)"}) {
    after.columns["d"].default_value = computed;
    EXPECT_NE(object_to_statement("ADD d", before, after), "") << computed;
    EXPECT_EQ(copy(), "");
  }
  EXPECT_EQ(object_to_statement("RENAME COLUMN c TO d", before, after), "");
}

TEST_F(AlterRules, NoMethodGivesAColumnsNameToAnother) {
  before.columns["a`b"] = before.columns["key"] = before.columns["c"];
  after = before;
  for (const char* change :
       {"DROP c, ADD c INT", "NOWAIT drop column if exists `C`, ADD c INT", "DROP t.c, ADD c INT",
        "RENAME COLUMN c TO id, RENAME COLUMN id TO c", "CHANGE c d INT, ADD c INT",
        "DROP `a``b`, ADD `a``b` INT", "DROP `key`, ADD `key` INT"}) {
    EXPECT_THAT(object_to_any_method(change, before, after), HasSubstr("another column")) << change;
  }
  for (const char* change :
       {"CHANGE c `c` BIGINT", "DROP KEY c, ADD KEY c (id)", "ALTER c DROP DEFAULT",
        "RENAME INDEX c TO d", "COMMENT 'drop c'", "DROP"}) {
    EXPECT_EQ(object_to_any_method(change, before, after), "") << change;
  }
}

TEST_F(AlterRules, NoMethodRoundsValuesOrDropsThePrimaryKey) {
  const auto rounds = [&](const char* from, const char* to) {
    before.columns["c"].type = from;
    after.columns["c"].type = to;
    return !object_to_any_method("", before, after).empty();
  };
  EXPECT_TRUE(rounds("decimal(10,4)", "decimal(12,1)"));
  EXPECT_TRUE(rounds("datetime(6)", "timestamp"));
  EXPECT_TRUE(rounds("datetime", "date"));
  EXPECT_TRUE(rounds("double", "int(11)"));
  EXPECT_TRUE(rounds("bigint(20)", "float"));
  EXPECT_FALSE(rounds("float", "double"));
  EXPECT_FALSE(rounds("decimal(10,4)", "decimal(8,4)"));
  EXPECT_FALSE(rounds("bigint(20)", "int(11)"));
  after.primary_key.clear();
  EXPECT_THAT(object_to_any_method("", before, after), HasSubstr("primary key"));
}

TEST_F(AlterRules, NoMethodNumbersTheRows) {
  after.columns["id"].extra = "auto_increment";
  EXPECT_THAT(object_to_any_method("", before, after), HasSubstr("AUTO_INCREMENT"));
  before = after;
  EXPECT_EQ(object_to_any_method("", before, after), "");
}

}  // namespace alter_rules_test
}  // namespace skep::agent::tasks::alter
