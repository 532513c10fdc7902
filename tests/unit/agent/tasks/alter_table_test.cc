#include <gmock/gmock.h>

#include "agent/tasks/task.h"
#include "common/reasons/operations.h"
#include "common/strings.h"

namespace skep::agent::tasks {
namespace alter_table_test {

using protocol::AlterPhase;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

/// Runs the task against scripted answers. tests/integration/table_tasks.cc runs its SQL.
class AlterTableTest : public testing::Test {
 protected:
  /// Returns the message of the success or of the error, and sets `reason`.
  std::string run(AlterPhase phase = AlterPhase::Apply) {
    Context context;
    context.spec.task = {.kind = protocol::TaskKind::AlterTable,
                         .alter = {{7, phase, {"shop", "t"}, "ADD KEY (c)", free_space}}};
    const auto task = make_task(context);
    sql.clear();
    tool_started = false;
    for (EffectResult result = Done{};;) {
      const auto step = task->next({.context = context, .result = result});
      reason = step ? Reason::None : step.error().reason;
      if (!step) return step.error().message;
      if (const auto* done = std::get_if<Succeeded>(&*step)) return done->message;
      const auto* execute = std::get_if<Execute>(&*step);
      result = execute != nullptr ? perform(execute->effect) : Done{};
    }
  }

  EffectResult perform(const Effect& effect) {
    if (const auto* session = std::get_if<RunInSession>(&effect)) return answer(session->sql);
    if (const auto* call = std::get_if<CallDocker>(&effect)) {
      if (contains(call->path, "/logs")) return HttpResult{200, ""};
      return HttpResult{200, R"({"State": {"Status": "exited", "ExitCode": )" +
                                 std::to_string(tool_status) + "}}"};
    }
    if (std::holds_alternative<ReadFile>(effect)) return FileContents{};
    if (std::holds_alternative<ListDirectory>(effect)) return DirectoryListing{};
    if (!std::holds_alternative<RunTool>(effect)) return Done{};
    tool_started = true;
    return ToolResult{};
  }

  EffectResult answer(const std::string& statements) {
    sql += statements;
    for (const auto& [text, message] : errors) {
      if (contains(statements, text)) return Error{Code::Unavailable, message};
    }
    if (contains(statements, "SELECT 'table'"))
      return describe(contains(statements, "_skep_7_new") ? added_to_copy : added_to_table);
    if (contains(statements, "INNODB_SYS_TABLES")) return Rows{{{"1", "77"}}};
    if (contains(statements, "TABLE_COMMENT") || statements.starts_with("DO 0")) return Rows{};
    if (contains(statements, "SUM(CRC32")) return Rows{{{"9", "1234"}, {"9", shadow_checksum}}};
    if (contains(statements, "SELECT TRIGGER_NAME")) return Rows{{{"pt_osc_ins"}}};
    return Rows{{{"200"}}};  // Milliseconds, or a password.
  }

  Rows describe(const std::vector<SqlRow>& added) const {
    Rows table{{{"table", "BASE TABLE", "InnoDB", std::to_string(size.count), ""},
                {"column", "id", "int(11)", "NO", "", "", "", ""},
                {"primary", "`id`"}}};
    if (tool_started) table.rows.insert(table.rows.end(), added.begin(), added.end());
    return table;
  }

  Bytes size = gib(1);
  Bytes free_space = gib(2);
  /// A statement that contains the key fails with the value.
  std::map<std::string, std::string> errors{{"INSTANT", "1846 ALGORITHM=INSTANT is not supported"}};
  int tool_status = 0;
  std::string shadow_checksum = "1234";
  /// What the descriptions have gained once the tool has run.
  std::vector<SqlRow> added_to_copy;
  std::vector<SqlRow> added_to_table{{"trigger", "ins", "skep_alter_7@localhost"},
                                     {"trigger", "upd", "skep_alter_7@localhost"},
                                     {"trigger", "del", "skep_alter_7@localhost"}};

  std::string sql;
  bool tool_started = false;
  ReasonCode reason = Reason::None;
};

TEST_F(AlterTableTest, TakesTheFirstMethodThatApplies) {
  EXPECT_THAT(run(), HasSubstr("by a copy"));
  EXPECT_THAT(sql, HasSubstr("RENAME TABLE `shop`"));
  size = mib(1);
  EXPECT_THAT(run(), HasSubstr("plain ALTER"));
  errors["max_statement_time = 1 FOR"] = "1969 Query execution was interrupted";
  EXPECT_THAT(run(), HasSubstr("by a copy"));
  errors.clear();
  EXPECT_THAT(run(), HasSubstr("INSTANT"));
}

TEST_F(AlterTableTest, CopiesIfOnlyTheEmptyTableCanBeChangedInstantly) {
  errors = {{"`t` ALGORITHM=INSTANT", "1845 ALGORITHM=INSTANT is not supported"}};
  EXPECT_THAT(run(), HasSubstr("by a copy"));
}

TEST_F(AlterTableTest, ADryRunLeavesTheTableAlone) {
  for (const Bytes table_size : {mib(1), gib(1)}) {
    size = table_size;
    EXPECT_THAT(run(AlterPhase::Plan), HasSubstr("would be changed"));
    EXPECT_THAT(sql, Not(HasSubstr("ALTER TABLE `shop`.`t`")));
    EXPECT_FALSE(tool_started);
  }
}

TEST_F(AlterTableTest, RefusesACopyThatDoesNotFit) {
  free_space = size;
  EXPECT_THAT(run(), HasSubstr("can spare only"));
  EXPECT_EQ(reason, Reason::AlterRefused);
  EXPECT_FALSE(tool_started);
}

TEST_F(AlterTableTest, DoesNotSwapInACopyThatDiffers) {
  shadow_checksum = "4321";
  EXPECT_THAT(run(), HasSubstr("differs"));
  EXPECT_THAT(sql, Not(HasSubstr("RENAME TABLE `shop`")));
}

TEST_F(AlterTableTest, DoesNotSwapAfterOtherDdl) {
  added_to_table.push_back({"t", "CREATE TABLE `t` (\n) ENGINE=InnoDB COMMENT='new'"});
  EXPECT_THAT(run(), HasSubstr("someone else"));
  added_to_table.pop_back();
  added_to_table.back()[2] = "app@%";
  EXPECT_THAT(run(), HasSubstr("someone else"));
  EXPECT_THAT(sql, Not(HasSubstr("RENAME TABLE `shop`")));
}

TEST_F(AlterTableTest, DoesNotSwapInACopyThatHasGainedATrigger) {
  added_to_copy = {{"trigger", "planted", "app@%"}};
  EXPECT_THAT(run(), HasSubstr("the copy's definition or triggers"));
  EXPECT_THAT(sql, Not(HasSubstr("RENAME TABLE `shop`")));
}

TEST_F(AlterTableTest, DoesNotSwapAfterTheToolHasFailed) {
  tool_status = 11;
  EXPECT_THAT(run(), HasSubstr("exited with 11. The table was not changed"));
  EXPECT_THAT(sql, Not(HasSubstr("RENAME TABLE `shop`")));
}

TEST_F(AlterTableTest, AdmitsWhenItCannotKnowTheResult) {
  errors["RENAME TABLE `shop`"] = "2013 Lost connection to server during query";
  EXPECT_THAT(run(), HasSubstr("may have been changed"));
  errors["LIKE `shop`"] = "1050 Table '_skep_7_trial' already exists";
  EXPECT_THAT(run(), HasSubstr("may have been changed"));
  EXPECT_EQ(reason, Reason::AlterInterrupted);
}

TEST_F(AlterTableTest, CleansUpInAnOrderThatNeverBreaksTheTable) {
  run(AlterPhase::CleanUp);
  EXPECT_EQ(reason, Reason::None);
  EXPECT_THAT(sql, ContainsRegex("CREATE TABLE IF NOT EXISTS `shop`.`_skep_7_old`.*DROP TRIGGER.*"
                                 "DROP TABLE IF EXISTS `shop`.`_skep_7_new`.*DROP USER"));
}

}  // namespace alter_table_test
}  // namespace skep::agent::tasks
