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

  Definition before = parse_definition({{"table", "BASE TABLE", "InnoDB", "16384", ""},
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

// tests/integration/table_tasks.cc checks on a real server that what is allowed keeps all values.
TEST_F(AlterRules, NoMethodChangesValues) {
  const auto is_refused = [&](Column from, Column to) {
    before.columns["c"] = std::move(from);
    after.columns["c"] = std::move(to);
    return !object_to_any_method("", before, after).empty();
  };
  const Column word = text("varchar(9)", 9);
  const std::vector<std::pair<Column, Column>> lossy{
      {{"decimal(10,4)"}, {"decimal(12,1)"}},
      {{"datetime(6)"}, {"timestamp"}},
      {{"datetime"}, {"date"}},
      {{"double"}, {"int(11)"}},
      {{"bigint(20)"}, {"float"}},
      {{"float"}, {"double"}},
      {{"int(11)"}, {"year(4)"}},
      {{"binary(4)"}, {"binary(8)"}},
      {{"timestamp", true}, {"timestamp"}},
      {{"int(11)"}, {.type = "int(11)", .extra = "STORED GENERATED"}},
      {word, {"decimal(10,2)"}},
      {word, {"datetime"}},
      {word, text("enum('a')", 1)},
      {text("enum('a')", 1), text("enum('A')", 1)},
      {text("set('a','b')", 3), text("set('b','a')", 3)}};
  for (const auto& [from, to] : lossy)
    EXPECT_TRUE(is_refused(from, to)) << from.type << " to " << to.type;
  const std::vector<std::pair<Column, Column>> checked{
      {{"decimal(10,4)"}, {"decimal(8,4)"}},
      {{"bigint(20)"}, {"int(11)"}},
      {{"int(11)", true}, {"int(11)"}},
      {{"int(11)"}, word},
      {word, text("varchar(5)", 5)},
      {text("enum('a','b,''c')", 4), text("enum('b,''c','d','a')", 4)}};
  for (const auto& [from, to] : checked)
    EXPECT_FALSE(is_refused(from, to)) << from.type << " to " << to.type;
}

TEST_F(AlterRules, AShorterTextDependsOnItsTrailingSpaces) {
  before.columns["c"] = text("varchar(300)", 300);
  for (const Column& shorter : {text("varchar(9)", 9), text("char(255)", 255)}) {
    after.columns["c"] = shorter;
    EXPECT_THAT(trimmed_columns("", before, after), testing::ElementsAre("c"));
  }
  after.columns["c"] = text("text", 65'535);
  EXPECT_THAT(trimmed_columns("", before, after), testing::IsEmpty());
}

TEST_F(AlterRules, ARenamedColumnIsComparedWithWhatItWas) {
  after.columns.erase("c");
  after.columns["d"] = {"float", true};
  EXPECT_THAT(object_to_any_method("CHANGE c d FLOAT", before, after), HasSubstr("round"));
  EXPECT_EQ(object_to_any_method("DROP c, ADD d FLOAT", before, after), "");
  before.columns["1c"] = before.columns["c"];
  EXPECT_THAT(object_to_any_method("DROP c, CHANGE 1c d FLOAT", before, after), HasSubstr("round"));
}

TEST_F(AlterRules, NoMethodDropsThePrimaryKey) {
  after.primary_key.clear();
  EXPECT_THAT(object_to_any_method("", before, after), HasSubstr("primary key"));
}

TEST_F(AlterRules, NoMethodNumbersTheRows) {
  after.columns["id"].extra = "auto_increment";
  EXPECT_THAT(object_to_any_method("", before, after), HasSubstr("AUTO_INCREMENT"));
  before = after;
  EXPECT_EQ(object_to_any_method("", before, after), "");
  after.columns["n"] = after.columns.extract("id").mapped();
  EXPECT_EQ(object_to_any_method("RENAME COLUMN id TO n", before, after), "");
  EXPECT_NE(object_to_any_method("DROP id, ADD n INT AUTO_INCREMENT KEY", before, after), "");
}

}  // namespace alter_rules_test
}  // namespace skep::agent::tasks::alter
