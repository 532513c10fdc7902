#include "agent/tasks/alter/statements.h"

#include <fmt/format.h>

#include "agent/tasks/fence.h"
#include "common/strings.h"
#include "protocol/mariadb/tables.h"

namespace skep::agent::tasks::alter {
namespace {

using protocol::qualified_name;

constexpr const char* kTableRights =
    "SELECT, INSERT, UPDATE, DELETE, CREATE, DROP, ALTER, INDEX, TRIGGER";
/// In strict mode, ALTER TABLE fails rather than truncate a value.
constexpr const char* kSession =
    "SET NAMES utf8mb4, sql_mode = 'STRICT_ALL_TABLES,NO_ENGINE_SUBSTITUTION', autocommit = 1,"
    " wsrep_OSU_method = TOI, wsrep_sync_wait = 1, max_statement_time = 0, wait_timeout = 31536000,"
    " sql_big_selects = 1, sql_select_limit = DEFAULT, group_concat_max_len = 65536;\n";
/// Tells the table that prevent_swap() creates from an original of the same name.
constexpr const char* kPlaceholderComment = "Skep: placeholder";

std::string scratch_name(const AlterRequest& request, Role role) {
  return qualified_name(scratch_table(request, role));
}

/// Returns the columns whose values a copy takes over.
std::vector<std::string> copied_columns(const Definition& before, const Definition& after) {
  std::vector<std::string> names;
  for (const auto& [name, column] : after.columns) {
    if (before.columns.contains(name) && !column.is_generated()) names.push_back(name);
  }
  return names;
}

/// Returns an expression that is equal for both columns if a widening has kept the value.
std::string comparable_value(const std::string& name, const Column& from, const Column& to) {
  std::string column = quote_identifier(name);
  // A byte that is no character in the old set has become "?".
  if (from.character_set() != to.character_set())
    return fmt::format("CONVERT({} USING {})", column, from.character_set());
  if (from.type == to.type || from.max_length > 0) return column;
  // A number or a time may have gained zeros.
  return fmt::format("TRIM('0' FROM IF(LOCATE('.', {0}), {0}, CONCAT({0}, '.')))", column);
}

}  // namespace

protocol::TableName scratch_table(const AlterRequest& request, Role role) {
  const char* suffix = role == Role::Trial ? "trial" : role == Role::Shadow ? "new" : "old";
  return {request.table.database, fmt::format("_skep_{}_{}", request.id, suffix)};
}

Grants job_grants(const AlterRequest& request) {
  Grants grants{kDescribeTables, kReadFence,
                kTableRights + (" ON " + qualified_name(request.table))};
  for (const Role role : {Role::Trial, Role::Shadow, Role::Old})
    grants.push_back(kTableRights + (" ON " + scratch_name(request, role)));
  return grants;
}

std::string prepare_session() {
  return kSession;
}

std::string create_trial_table(const AlterRequest& request) {
  return fmt::format("USE {}; CREATE TABLE {} LIKE {};\n", quote_identifier(request.table.database),
                     scratch_name(request, Role::Trial), qualified_name(request.table));
}

/// The change may end with a comment, so it comes last.
std::string alter_table(const protocol::TableName& table, const std::string& change, bool instant) {
  return fmt::format("ALTER TABLE {} {}{}", qualified_name(table),
                     instant ? "ALGORITHM=INSTANT, " : "", change);
}

std::string find_trailing_space(const protocol::TableName& table,
                                const std::vector<std::string>& columns) {
  std::string sql = "DO 0;\n";
  for (const std::string& name : columns) {
    sql += fmt::format(
        "SELECT {} FROM {} WHERE CONVERT(RIGHT({}, 1) USING utf8mb4) RLIKE '[[:space:]]' LIMIT "
        "1;\n",
        quote_string(name), qualified_name(table), quote_identifier(name));
  }
  return sql;
}

/// At this isolation level, reading the rows locks none of them.
std::string time_copy(const AlterRequest& request, const Definition& before,
                      const Definition& after) {
  std::vector<std::string> columns = copied_columns(before, after);
  for (std::string& name : columns) name = quote_identifier(name);
  return fmt::format(
      "SET TRANSACTION ISOLATION LEVEL READ COMMITTED; BEGIN; SET @start = SYSDATE(3);\n"
      "SET STATEMENT max_statement_time = 1 FOR INSERT IGNORE INTO {0} ({2}) SELECT {2} FROM {1};\n"
      "SELECT TIMESTAMPDIFF(MICROSECOND, @start, SYSDATE(3)) DIV 1000; ROLLBACK;\n",
      scratch_name(request, Role::Trial), qualified_name(request.table), join(columns, ", "));
}

std::string copy_user(const AlterRequest& request) {
  return fmt::format("skep_alter_{}", request.id);
}

/// Unlike a job account, it is replicated: the triggers must work on whichever member is the
/// writer.
std::string create_copy_account(const AlterRequest& request) {
  return fmt::format(
      "SET old_passwords = OFF, @password = HEX(RANDOM_BYTES(24));\n"
      "EXECUTE IMMEDIATE CONCAT('CREATE OR REPLACE USER {0}@localhost IDENTIFIED BY PASSWORD ',"
      " QUOTE(PASSWORD(@password)));\n"
      "GRANT {1} ON {2} TO {0}@localhost; GRANT {1} ON {3} TO {0}@localhost; SELECT @password;\n",
      copy_user(request), kTableRights, qualified_name(request.table),
      scratch_name(request, Role::Shadow));
}

std::vector<std::string> copy_arguments(const AlterRequest& request,
                                        const std::string& defaults_file) {
  return {
      "--no-version-check", "--execute", "--alter=" + request.change, "--charset=utf8mb4",
      "--new-table-name=" + scratch_table(request, Role::Shadow).table, "--no-swap-tables",
      "--no-drop-new-table", "--no-drop-triggers",
      // There is neither a replica to wait for, nor a foreign key.
      "--recursion-method=none", "--alter-foreign-keys-method=none", "--force", "--no-check-plan",
      // All other commits wait for a chunk's, which can take six times as long as was planned.
      // None starts while flow control takes more than 5 % of the time.
      "--chunk-time=0.04", "--max-flow-ctl=5", "--max-load=Threads_running=64",
      "--critical-load=Threads_running=1000000", "--tries=copy_rows:100:0.25",
      // The tool does not retry error 1020. On 10.11, it only warns about this variable.
      "--set-vars=innodb_snapshot_isolation=OFF,max_statement_time=0", "--progress=time,2",
      fmt::format("F={},D={},t={}", defaults_file, request.table.database, request.table.table)};
}

/// One statement reads both tables, so it sees them at the same moment.
std::string compare_copy(const AlterRequest& request, const Definition& before,
                         const Definition& after) {
  std::string cells = "''";
  for (const std::string& name : copied_columns(before, after)) {
    cells += fmt::format(", IFNULL(CRC32({}), '-')",
                         comparable_value(name, before.columns.at(name), after.columns.at(name)));
  }
  const std::string select = "SELECT COUNT(*), SUM(CRC32(CONCAT_WS(',', " + cells + "))) FROM ";
  return select + qualified_name(request.table) + " UNION ALL " + select +
         scratch_name(request, Role::Shadow) + ";\n";
}

std::string swap_tables(const AlterRequest& request) {
  return fmt::format("RENAME TABLE {0} TO {1}, {2} TO {0};\n", qualified_name(request.table),
                     scratch_name(request, Role::Old), scratch_name(request, Role::Shadow));
}

std::string drop_original(const AlterRequest& request) {
  return "DROP TABLE IF EXISTS " + scratch_name(request, Role::Old) + ";\n";
}

std::string prevent_swap(const AlterRequest& request) {
  return fmt::format(
      "CREATE TABLE IF NOT EXISTS {} (id INT PRIMARY KEY) ENGINE=InnoDB COMMENT '{}';\n",
      scratch_name(request, Role::Old), kPlaceholderComment);
}

std::string select_tool_triggers(const AlterRequest& request) {
  return fmt::format(
      "SELECT TRIGGER_NAME FROM information_schema.TRIGGERS WHERE EVENT_OBJECT_SCHEMA = {}"
      " AND DEFINER = '{}@localhost';\n",
      quote_string(request.table.database), copy_user(request));
}

/// Without the shadow, the triggers would make every write fail.
std::string drop_scratch_objects(const AlterRequest& request, const std::vector<SqlRow>& triggers) {
  std::string sql;
  for (const SqlRow& trigger : triggers)
    sql +=
        "DROP TRIGGER IF EXISTS " + qualified_name({request.table.database, trigger.at(0)}) + ";\n";
  for (const Role role : {Role::Shadow, Role::Trial})
    sql += "DROP TABLE IF EXISTS " + scratch_name(request, role) + ";\n";
  const protocol::TableName old = scratch_table(request, Role::Old);
  return sql + fmt::format("IF ({0} AND TABLE_COMMENT = '{1}') THEN {2} END IF;\n{0};\n",
                           fmt::format("SELECT 1 FROM information_schema.TABLES"
                                       " WHERE TABLE_SCHEMA = {} AND TABLE_NAME = {}",
                                       quote_string(old.database), quote_string(old.table)),
                           kPlaceholderComment, drop_original(request));
}

std::string drop_copy_account(const AlterRequest& request) {
  return kSession + fmt::format("DROP USER IF EXISTS {}@localhost;\n", copy_user(request));
}

}  // namespace skep::agent::tasks::alter
