// Runs the tasks of `skep alter` and `skep repair` on a real server, one effect at a time, so that
// a test can interfere between any two. table_tasks_test.sh provides the server and the tool.

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <cstdlib>
#include <fstream>

#include "agent/runtime/executor/sql.h"
#include "agent/tasks/alter/rules.h"
#include "agent/tasks/alter/statements.h"
#include "agent/tasks/session_task.h"
#include "common/processes.h"
#include "common/strings.h"

namespace skep::agent::tasks {
namespace {

using protocol::AlterPhase;
using protocol::RepairPhase;
using testing::HasSubstr;
using testing::StartsWith;

Result<Rows> try_sql(const std::string& script) {
  static executor::Sql client;
  RunInSession effect = in_long_session("test", script);
  effect.wait = effect.timeout;
  ASSIGN_OR_RETURN(auto rows, client.run(effect));
  return *std::move(rows);
}

/// Returns all cells, separated by spaces.
std::string sql(const std::string& script) {
  const auto rows = try_sql(script);
  EXPECT_TRUE(rows) << rows.error().message << " in " << script;
  std::vector<std::string> lines;
  for (const SqlRow& row : rows.value_or(Rows{}).rows) lines.push_back(join(row, " "));
  return join(lines, " ");
}

/// A task with connections of its own. Only Docker is left out: the tool runs in a chroot.
class RunningTask {
 public:
  explicit RunningTask(protocol::TaskSpec spec) {
    static std::uint64_t last_id = 0;
    spec.id = ++last_id;
    context_.spec.node = NodeId("sw1");
    context_.spec.task = std::move(spec);
    task_ = make_task(context_);
    step_ = task_->next({.context = context_, .result = Done{}});
  }

  bool has_ended() const { return !step_ || std::holds_alternative<Succeeded>(*step_); }

  void advance() {
    const auto* execute = std::get_if<Execute>(&*step_);
    const EffectResult result = execute != nullptr ? perform(execute->effect) : Done{};
    step_ = task_->next({.context = context_, .result = result});
  }

  /// Stops before the first script that contains `text`.
  void advance_to(std::string_view text) {
    for (; !has_ended(); advance()) {
      const auto* execute = std::get_if<Execute>(&*step_);
      const auto* next = execute != nullptr ? std::get_if<RunInSession>(&execute->effect) : nullptr;
      if (next != nullptr && contains(next->sql, text)) return;
    }
    ADD_FAILURE() << "the task has ended before " << text << ": " << finish();
  }

  /// Returns "ok: " or "error: ", and the message.
  std::string finish() {
    while (!has_ended()) advance();
    client_.close_sessions();
    return step_ ? "ok: " + std::get<Succeeded>(*step_).message
                 : "error: " + step_.error().message + tool_errors_;
  }

 private:
  EffectResult perform(Effect effect) {
    if (auto* session = std::get_if<RunInSession>(&effect)) {
      session->wait = session->timeout;
      ASSIGN_OR_RETURN(auto rows, client_.run(*session));
      return *std::move(rows);
    }
    if (const auto* file = std::get_if<ReplaceFile>(&effect))
      std::ofstream(file->path) << file->text;
    if (const auto* tool = std::get_if<RunTool>(&effect)) return run_tool(tool->argv);
    if (const auto* call = std::get_if<CallDocker>(&effect)) {
      if (contains(call->path, "/logs")) return HttpResult{200, ""};
      return HttpResult{
          200, fmt::format(R"({{"State": {{"Status": "exited", "ExitCode": {}}}}})", tool_status_)};
    }
    if (std::holds_alternative<ReadFile>(effect)) return FileContents{};
    if (std::holds_alternative<ListDirectory>(effect)) return DirectoryListing{};
    return Done{};
  }

  ToolResult run_tool(const std::vector<std::string>& docker_run) {
    std::vector<std::string> argv{"chroot", std::getenv("SKEP_TOOLKIT_ROOT"), "/usr/bin/perl",
                                  "/usr/bin/pt-online-schema-change"};
    argv.insert(argv.end(), std::ranges::find(docker_run, protocol::kToolkitImage) + 1,
                docker_run.end());
    const auto ended = run({.argv = argv}).value();
    tool_status_ = ended.status;
    if (tool_status_ != 0) tool_errors_ = "\n" + ended.err;
    return {};
  }

  Context context_;
  std::unique_ptr<Task> task_;
  Result<Step> step_ = Step{Succeeded{}};
  executor::Sql client_;
  int tool_status_ = 0;
  std::string tool_errors_;
};

class TableTasks : public testing::Test {
 protected:
  /// Begins an operation on the table `my-db`.t, which `script` creates.
  void create(const std::string& script) {
    static std::uint64_t last_operation = 0;
    operation = ++last_operation;
    sql("SET NAMES utf8mb4, wsrep_on = ON, sql_mode = 'STRICT_ALL_TABLES';"
        " SET STATEMENT foreign_key_checks = 0 FOR DROP DATABASE IF EXISTS `my-db`;"
        " DROP DATABASE IF EXISTS skep_repair; CREATE DATABASE `my-db`; USE `my-db`;" +
        script);
  }
  protocol::TaskSpec alter(const std::string& change, AlterPhase phase = AlterPhase::Apply) const {
    return {.kind = protocol::TaskKind::AlterTable,
            .alter = {{operation, phase, table, change, gib(1)}}};
  }
  protocol::TaskSpec repair(RepairPhase phase) const {
    return {.kind = protocol::TaskKind::RepairTable,
            .repair = {{operation, phase, table, NodeId("sw1"), {NodeId("sw1")}, gib(1)}}};
  }
  std::string clean_up() const { return RunningTask(alter("", AlterPhase::CleanUp)).finish(); }
  std::string original() const { return fmt::format("_skep_{}_old", operation); }

  static std::string leftovers() {
    return sql(
        "SELECT TRIGGER_NAME FROM information_schema.TRIGGERS WHERE TRIGGER_NAME RLIKE "
        "'skep|pt_osc';"
        "SELECT TABLE_NAME FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'my-db'"
        " AND TABLE_NAME RLIKE 'skep'; SELECT User FROM mysql.global_priv WHERE User RLIKE "
        "'alter'");
  }
  /// Returns the definition and the rows.
  static std::string contents(const std::string& name) {
    const std::string text = sql("SHOW CREATE TABLE " + name + "; SELECT * FROM " + name);
    return text.substr(text.find('\n'));
  }

  /// Even a small table needs a copy for this.
  static constexpr const char* kCopiedChange = "ADD u CHAR(36) DEFAULT UUID()";
  const protocol::TableName table{"my-db", "t"};
  std::uint64_t operation = 0;
};

// Other DDL during a copy.

constexpr const char* kPlainTable =
    "CREATE TABLE t (id INT PRIMARY KEY, v DECIMAL(5,2), w INT, KEY k (w));"
    "INSERT t SELECT seq, seq / 4, seq FROM seq_1_to_15; CREATE TABLE other LIKE t";
constexpr const char* kPartitionedTable =
    "CREATE TABLE other (id INT PRIMARY KEY, v INT); INSERT other VALUES (7, 70);"
    "CREATE TABLE t (id INT PRIMARY KEY, v INT) PARTITION BY RANGE (id)"
    " (PARTITION a VALUES LESS THAN (10), PARTITION b VALUES LESS THAN (20),"
    " PARTITION unused VALUES LESS THAN (30)); INSERT t SELECT seq, seq FROM seq_1_to_15";

struct Interference {
  const char* table;
  const char* ddl;
  bool leaves_no_trace = false;  // Only its time shows it, so it is harmless at the last moment.
};

constexpr Interference kInterferences[] = {
    {kPartitionedTable, "ALTER TABLE t ADD PARTITION (PARTITION c VALUES LESS THAN (40))"},
    {kPartitionedTable, "ALTER TABLE t DROP PARTITION unused"},
    {kPartitionedTable, "ALTER TABLE t TRUNCATE PARTITION a"},
    {kPartitionedTable, "ALTER TABLE t EXCHANGE PARTITION a WITH TABLE other"},
    {kPartitionedTable, "ALTER TABLE t REMOVE PARTITIONING"},
    {kPlainTable, "TRUNCATE t"},
    {kPlainTable, "ALTER TABLE t COMMENT 'new'"},
    {kPlainTable, "ALTER TABLE t STATS_PERSISTENT = 0"},
    {kPlainTable, "ALTER TABLE t MODIFY w INT COMMENT 'new'"},
    {kPlainTable, "ALTER TABLE t MODIFY w INT AFTER id"},
    {kPlainTable, "ALTER TABLE t RENAME KEY k TO j"},
    {kPlainTable, "ALTER TABLE t ALTER KEY k IGNORED"},
    {kPlainTable, "ALTER TABLE t ADD CHECK (w > 0)"},
    {kPlainTable, "CREATE TRIGGER own BEFORE UPDATE ON t FOR EACH ROW DO 1"},
    {kPlainTable, "ALTER TABLE other ADD FOREIGN KEY (id) REFERENCES t (id)"},
    {kPlainTable, "RENAME TABLE t TO aside, other TO t; INSERT t SELECT * FROM aside"},
    {kPlainTable, "ALTER TABLE t MODIFY v INT; ALTER TABLE t MODIFY v DECIMAL(5,2)"},
    {kPlainTable, "DO SLEEP(1); ALTER TABLE t ADD x INT; ALTER TABLE t DROP x", true},
    {kPlainTable, "DO SLEEP(1); RENAME TABLE t TO aside; RENAME TABLE aside TO t", true},
};

TEST_F(TableTasks, OtherDdlFailsTheCopy) {
  for (const auto& [setup, ddl, leaves_no_trace] : kInterferences) {
    // These come before the tool starts, before the rows are compared, and after that.
    for (const char* moment : {"CREATE OR REPLACE USER", "UNION ALL", "SELECT 'table'"}) {
      SCOPED_TRACE(fmt::format("{}, before {}", ddl, moment));
      create(setup);
      RunningTask task(alter(kCopiedChange));
      task.advance_to("CREATE OR REPLACE USER");
      task.advance_to(moment);
      sql(ddl);
      const std::string expected = contents("t");
      EXPECT_THAT(task.finish(), HasSubstr("The table was not changed"));
      EXPECT_EQ(clean_up(), "ok: ");
      EXPECT_EQ(contents("t"), expected);
      EXPECT_EQ(leftovers(), "");
    }
  }
}

TEST_F(TableTasks, DdlBetweenTheLastCheckAndTheSwapKeepsTheOriginal) {
  for (const auto& [setup, ddl, leaves_no_trace] : kInterferences) {
    if (leaves_no_trace) continue;
    SCOPED_TRACE(ddl);
    create(setup);
    RunningTask task(alter(kCopiedChange));
    task.advance_to("RENAME TABLE `my-db`");
    sql(ddl);
    const std::string expected = contents("t");
    EXPECT_THAT(task.finish(), testing::AllOf(StartsWith("error"), HasSubstr(original())));
    EXPECT_THAT(clean_up(), HasSubstr(original()));
    EXPECT_EQ(contents(original()), expected);
    EXPECT_EQ(leftovers(), original());
  }
}

TEST_F(TableTasks, WritesAndUnusualDefinitionsDoNotFailTheCopy) {
  for (const char* definition :
       {"(id INT AUTO_INCREMENT PRIMARY KEY, v INT) COMMENT ' AUTO_INCREMENT=1'",
        "(id INT AUTO_INCREMENT PRIMARY KEY, v INT) PARTITION BY HASH (id) PARTITIONS 3",
        "(id SERIAL PRIMARY KEY, v INT CHECK (v > 0), CONSTRAINT c CHECK (v < 9), CHECK (v < 8))",
        "(id INT AUTO_INCREMENT PRIMARY KEY, v INT, j JSON, s TEXT DEFAULT 'é\\n''', FULLTEXT (s),"
        " b TEXT, UNIQUE (b), g INT AS (v + 1), KEY (g DESC) COMMENT 'é', h INT INVISIBLE,"
        " p POINT NOT NULL DEFAULT POINT(1, 2), SPATIAL (p), e ENUM('é', 'a,b'), f BIT(3) DEFAULT "
        "5)"
        " ROW_FORMAT=COMPRESSED KEY_BLOCK_SIZE=8 CHARSET=latin1"}) {
    SCOPED_TRACE(definition);
    create(fmt::format("CREATE TABLE t {}; INSERT t (v) VALUES (1)", definition));
    RunningTask task(alter(kCopiedChange + std::string(", MODIFY v BIGINT")));
    task.advance_to("UNION ALL");
    sql("DO SLEEP(1); INSERT t (v) VALUES (2); ANALYZE TABLE t; FLUSH TABLES");
    EXPECT_THAT(task.finish(), StartsWith("ok: It was changed by a copy"));
    EXPECT_EQ(clean_up(), "ok: ");
    EXPECT_EQ(sql("SELECT COUNT(u), SUM(v) FROM t"), "2 3");
    EXPECT_EQ(leftovers(), "");
  }
}

TEST_F(TableTasks, ASmallTableGetsAShorterTextUnlessThatDropsSpaces) {
  const std::string setup = "CREATE TABLE t (id INT PRIMARY KEY, v VARCHAR(300)); INSERT t VALUES ";
  create(setup + "(1, 'ab    ')");
  EXPECT_THAT(RunningTask(alter("CHANGE v w VARCHAR(3)")).finish(), HasSubstr("trailing spaces"));
  create(setup + "(1, 'a b')");
  EXPECT_THAT(RunningTask(alter("CHANGE v w VARCHAR(3)")).finish(), StartsWith("ok"));
}

// A task that is frozen, and continues after another member has taken over.

/// Returns false if the task has ended before that many effects.
bool advance_by(RunningTask& task, int effects) {
  for (; effects > 0 && !task.has_ended(); --effects) task.advance();
  return !task.has_ended();
}

TEST_F(TableTasks, AFrozenAlterChangesNothingAfterTheCleanUp) {
  for (const char* change : {"ADD x INT", kCopiedChange}) {
    for (int effects = 0;; ++effects) {
      SCOPED_TRACE(fmt::format("{}, frozen after {} effects", change, effects));
      create(kPlainTable);
      RunningTask frozen(alter(change));
      const bool is_frozen = advance_by(frozen, effects);
      const bool keeps_original = contains(clean_up(), original());
      const std::string expected = contents("t");
      frozen.finish();
      EXPECT_EQ(contents("t"), expected);
      if (keeps_original) sql("DROP TABLE IF EXISTS " + original());
      EXPECT_EQ(leftovers(), "");
      sql("INSERT t (id) VALUES (99)");
      if (!is_frozen) break;
    }
  }
}

TEST_F(TableTasks, AFrozenRepairChangesNothingAfterTheTakeover) {
  using enum RepairPhase;
  struct Takeover {
    std::vector<RepairPhase> earlier;
    RepairPhase frozen;
    std::vector<RepairPhase> later;
  };
  const auto run_all = [&](const std::vector<RepairPhase>& phases) {
    for (const RepairPhase phase : phases)
      EXPECT_THAT(RunningTask(repair(phase)).finish(), StartsWith("ok"));
  };
  for (const Takeover& takeover : {Takeover{{}, Block, {Undo}}, Takeover{{Block}, Save, {Undo}},
                                   Takeover{{Block, Save}, Rewrite, {Rewrite, Unblock}}}) {
    for (int effects = 0;; ++effects) {
      SCOPED_TRACE(fmt::format("{}, frozen after {} effects", protocol::to_string(takeover.frozen),
                               effects));
      create(
          "CREATE TABLE parent (id INT PRIMARY KEY); INSERT parent VALUES (1);"
          "CREATE TABLE t (id INT PRIMARY KEY, p INT REFERENCES parent (id));"
          "INSERT t SELECT seq, 1 FROM seq_1_to_40");
      const std::string expected = contents("t");
      run_all(takeover.earlier);
      RunningTask frozen(repair(takeover.frozen));
      const bool is_frozen = advance_by(frozen, effects);
      run_all(takeover.later);
      frozen.finish();
      EXPECT_EQ(contents("t"), expected);
      EXPECT_EQ(leftovers(), "");
      EXPECT_EQ(
          sql("SELECT COUNT(*) FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'skep_repair'"),
          takeover.frozen == Rewrite ? "1" : "0");
      sql("INSERT parent VALUES (2); INSERT t VALUES (99, 2)");
      if (!is_frozen) break;
    }
  }
}

// Conversions between types.

/// Each type is tried with each of its family's values that it stores.
struct Family {
  std::vector<std::string> types;
  std::vector<std::string> values;
};

const Family kFamilies[] = {
    {{"TINYINT", "INT", "INT(5) ZEROFILL", "BIGINT", "BIGINT UNSIGNED", "DECIMAL(5,0)",
      "DECIMAL(10,2)", "DECIMAL(30,6)", "FLOAT", "FLOAT(7,2)", "DOUBLE", "BIT(3)", "BIT(64)",
      "YEAR"},
     {"0", "5", "-1", "1.239", "2024", "16777217", "18446744073709551615"}},
    {{"DATE", "TIME", "TIME(3)", "DATETIME", "DATETIME(6)", "TIMESTAMP", "TIMESTAMP(3)"},
     {"'2024-02-29 01:02:03.456789'", "'0000-00-00'", "'2024-02-30'", "'1000-01-01'",
      "'-838:59:59'"}},
    {{"CHAR(3)",
      "CHAR(40)",
      "VARCHAR(3)",
      "VARCHAR(300)",
      "VARCHAR(3) COLLATE utf8mb4_nopad_bin",
      "VARCHAR(3) CHARSET latin1",
      "VARCHAR(40) CHARSET latin1",
      "VARCHAR(40) CHARSET ascii",
      "VARCHAR(40) CHARSET utf8mb3",
      "VARCHAR(40) CHARSET utf16",
      "VARCHAR(40) CHARSET sjis",
      "VARCHAR(300) COMPRESSED",
      "TINYTEXT",
      "TEXT",
      "TEXT CHARSET latin1",
      "JSON",
      "BINARY(3)",
      "BINARY(8)",
      "VARBINARY(3)",
      "VARBINARY(300)",
      "TINYBLOB",
      "BLOB"},
     {"'1.239'", "'007'", "'A'", "'ab    '", "'abc\\n'", "'é\\\\'", "'😀'", "x'e900'",
      "CONCAT('a', SPACE(280))", "REPEAT('é', 200)"}},
    {{"ENUM('a','b')",
      "ENUM('a','b','c')",
      "ENUM('b','a')",
      "ENUM('A','b')",
      "ENUM('b')",
      "ENUM('2','1')",
      "ENUM('2','1','3')",
      "ENUM('1','2')",
      "ENUM('2')",
      "ENUM('é','b')",
      "ENUM('é','b') CHARSET latin1",
      "SET('a','b')",
      "SET('a','b','c')",
      "SET('b','a')",
      "SET('b')",
      "SET('2','1')",
      "SET('2','1','3')",
      "SET('2')",
      "SET('é','b')",
      "SET('é','b') CHARSET latin1"},
     {"1", "2", "3", "'invalid'"}},
    {{"UUID", "INET4", "INET6"},
     {"'123e4567-e89b-12d3-a456-426655440000'", "'192.0.2.1'", "'2001:db8::1'"}},
    {{"POINT", "GEOMETRY"}, {"POINT(1, 2)"}},
};

class Conversions : public TableTasks {
 protected:
  struct Source {
    std::string type;
    std::string table;  // It has one row for each distinct value.
    alter::Definition definition;
    std::vector<std::string> ids;
  };

  static Source create_source(const std::string& name, const std::string& type,
                              const std::vector<std::string>& values) {
    sql(fmt::format("CREATE TABLE {} (id INT AUTO_INCREMENT PRIMARY KEY, v {})", name, type));
    for (const std::string& value : values) {
      (void)try_sql(fmt::format(
          "SET STATEMENT sql_mode = 'ALLOW_INVALID_DATES' FOR INSERT {} (v) VALUES ({})", name,
          value));
    }
    return {type, name,
            alter::parse_definition(try_sql(alter::describe({"my-db", name})).value().rows),
            split(sql("SELECT MIN(id) FROM " + name + " GROUP BY BINARY v"), ' ')};
  }

  /// Returns the value in `name` as a client reads it. With `is_numeric`, drops needless zeros.
  static std::string read(const std::string& name, const std::string& type, bool is_numeric) {
    std::string text = sql(
        fmt::format("SELECT ISNULL(v), {} FROM {}", type.starts_with("BIT") ? "v + 0" : "v", name));
    if (!is_numeric) return text;
    if (type == "DATE") text += " 00:00:00";
    if (!contains(text, ".")) text += ".";
    text.erase(text.find_last_not_of('0') + 1);
    return text.erase(2, text.find_first_not_of('0', 2) - 2);
  }

  /// Converts one value in each way that the rules allow.
  void check(const Source& from, const Source& to, const std::string& id) {
    SCOPED_TRACE(fmt::format("{} to {}", from.type, to.type));
    const bool is_numeric = from.definition.columns.at("v").max_length == 0 &&
                            to.definition.columns.at("v").max_length == 0;
    sql(
        fmt::format("CREATE OR REPLACE TABLE t LIKE {0}; SET STATEMENT sql_mode = "
                    "'ALLOW_INVALID_DATES' FOR INSERT t SELECT * FROM {0} WHERE id = {1}",
                    from.table, id));
    const std::string value = read("t", from.type, is_numeric);
    if (alter::object_to_copy(table, from.definition, to.definition).empty()) {
      const protocol::AlterRequest request = *alter("").alter;
      const std::string copy = scratch_table(request, alter::Role::Shadow).table;
      sql(fmt::format("CREATE OR REPLACE TABLE {0} LIKE {1}; INSERT IGNORE {0} SELECT * FROM t",
                      copy, to.table));
      const auto sums = try_sql(alter::compare_copy(request, from.definition, to.definition));
      const std::string copied = read(copy, to.type, is_numeric);
      const bool passes_comparison = sums.value().rows[0] == sums.value().rows[1];
      // A client reads "?" for a byte that is no character, and so cannot see that it has changed.
      if (passes_comparison || !contains(value, "?")) {
        EXPECT_EQ(passes_comparison, copied == value) << value << " has become " << copied;
      }
    }
    const auto trimmed = alter::trimmed_columns("MODIFY v", from.definition, to.definition);
    if (!sql(alter::find_trailing_space(table, trimmed)).empty()) return;
    if (try_sql("ALTER TABLE t MODIFY v " + to.type)) {
      EXPECT_EQ(read("t", to.type, is_numeric), value);
    }
  }

  static bool is_allowed(const Source& from, const Source& to) {
    return alter::object_to_any_method("MODIFY v", from.definition, to.definition).empty() &&
           alter::object_to_statement("MODIFY v", from.definition, to.definition).empty();
  }
};

TEST_F(Conversions, WhatTheRulesAllowKeepsTheValueOrFails) {
  create(alter::prepare_session() + "SET wsrep_on = OFF");
  std::vector<Source> sources;
  for (const Family& family : kFamilies) {
    for (const std::string& type : family.types)
      sources.push_back(create_source(fmt::format("s{}", sources.size()), type, family.values));
  }
  int allowed = 0;
  for (const Source& from : sources) {
    for (const Source& to : sources) {
      if (!is_allowed(from, to)) continue;
      ++allowed;
      for (const std::string& id : from.ids) check(from, to, id);
    }
    const Source nulls = create_source(from.table + "_null", from.type + " NULL", {"NULL"});
    const Source required = create_source(from.table + "_required", from.type + " NOT NULL", {});
    if (is_allowed(nulls, required)) check(nulls, required, nulls.ids.at(0));
  }
  std::cout << allowed << " of " << sources.size() * sources.size() << " pairs are allowed\n";
  EXPECT_GT(allowed, std::ssize(sources));
}

}  // namespace
}  // namespace skep::agent::tasks
