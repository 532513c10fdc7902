#include <gmock/gmock.h>

#include "agent/tasks/repair/statements.h"

namespace skep::agent::tasks::repair {
namespace repair_test {

using testing::HasSubstr;

std::string obstacle(const SqlRow& description, const protocol::Table& table) {
  const RepairRequest request{.table = {"d", "t"},
                              .members = {NodeId("sw1"), NodeId("sw2"), NodeId("sw3")},
                              .free_space = gib(7)};
  const auto checked = check_table(request, {description}, table);
  return checked ? "" : checked.error().message;
}

TEST(RepairStatementsTest, RefusesWhatItCannotRewriteSafely) {
  const protocol::Table keyed{.engine = "InnoDB", .key = {"id"}};
  const std::string one_gib = std::to_string(gib(1).count);
  EXPECT_EQ(obstacle({"BASE TABLE", one_gib, "0", ""}, keyed), "");
  EXPECT_THAT(obstacle({"BASE TABLE", one_gib + "0", "0", ""}, keyed), HasSubstr("can spare only"));
  EXPECT_THAT(obstacle({"BASE TABLE", "1", "1", ""}, keyed), HasSubstr("INSERT trigger"));
  EXPECT_THAT(obstacle({"SYSTEM VERSIONED", "1", "0", ""}, keyed), HasSubstr("its type"));
  EXPECT_THAT(obstacle({"BASE TABLE", "1", "0", ""}, {.engine = "MyISAM"}), HasSubstr("MyISAM"));
  EXPECT_THAT(obstacle({"BASE TABLE", one_gib, "0", ""}, {.engine = "InnoDB"}),
              HasSubstr("no primary key"));
}

TEST(RepairStatementsTest, AParentIsGuardedOnlyInTheColumnsOfTheKey) {
  const auto keys = parse_parent_keys(
      {{"a", "d", "p", "x", "1"}, {"a", "d", "p", "y`", "1"}, {"b", "e", "q", "id", "0"}});
  ASSERT_EQ(keys.size(), 2U);
  const std::string sql =
      guard_parents({.table = {"d", "t"}}, {{{"d", "t"}, {keys[0]}}, {{"d", "p"}, {}}});
  EXPECT_THAT(sql, HasSubstr("NEW.`x` OR NOT BINARY OLD.`y```"));
  EXPECT_THAT(sql, testing::Not(HasSubstr("INSERT")));
}

TEST(RepairStatementsTest, AncestorsArePausedFromTheTopAndResumedFromTheBottom) {
  const TableName item{"d", "item"};
  const TableName order{"d", "order"};
  const TableName user{"e", "user"};
  const RepairRequest request{.id = 7, .table = item};
  ForeignKeys keys{{item, {{user}, {order}}}, {order, {{user}}}, {user, {{user}}}};
  const auto ancestors = order_ancestors(request, keys);
  ASSERT_EQ(ancestors, (std::vector{user, order}));
  EXPECT_THAT(with_inserts_paused(request, *ancestors, "DDL;"),
              testing::ContainsRegex("INSERT ON `e`.`user`.*INSERT ON `d`.`order`.*DDL;"
                                     "DROP.*`d`.`skep_repair_7_pause2_insert`.*pause1_insert"));

  keys[user].push_back({order});
  EXPECT_EQ(order_ancestors(request, keys), std::nullopt);
}

TEST(RepairStatementsTest, ATableThatHasLostOneGuardIsUnguarded) {
  std::vector<SqlRow> rows{{"0"}, {"1"}, {"d", "update"}, {"d", "delete"}};
  EXPECT_FALSE(is_guarded(rows));
  rows.push_back({"d", "insert"});
  EXPECT_TRUE(is_guarded(rows));
}

TEST(RepairStatementsTest, TheNameOfTheSavedRowsKeepsTheEndOfALongNodeName) {
  const auto saved = protocol::saved_rows(12, NodeId(std::string(62, 'n') + "7"));
  EXPECT_EQ(saved.table, "r12_" + std::string(59, 'n') + "7");
}

}  // namespace repair_test
}  // namespace skep::agent::tasks::repair
