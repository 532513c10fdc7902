#include "agent/tasks/repair/statements.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/explanation.h"
#include "common/reasons/operations.h"
#include "common/strings.h"

namespace skep::agent::tasks::repair {
namespace {

using protocol::qualified_name;

/// A table without a usable key is copied in one transaction.
constexpr Bytes kMaxKeylessSize = mib(128);
constexpr const char* kWriteEvents[] = {"INSERT", "UPDATE", "DELETE"};
constexpr const char* kPauseName = "pause";

std::string name_prefix(const RepairRequest& request) {
  return fmt::format("skep_repair_{}_", request.id);
}

std::string is_table(const TableName& table, std::string_view prefix = "TABLE") {
  return fmt::format("{}_SCHEMA = {} AND {} = {}", prefix, quote_string(table.database),
                     prefix == "TABLE" ? "TABLE_NAME" : "EVENT_OBJECT_TABLE",
                     quote_string(table.table));
}

std::string guard_name(const RepairRequest& request, const std::string& name,
                       std::string_view event) {
  return name_prefix(request) + name + "_" + to_lower(event);
}

/// The definer must exist on all members, which a job account does not.
std::string create_guard(const RepairRequest& request, const TableName& table,
                         const std::string& name, std::string_view event,
                         const std::string& condition = "TRUE") {
  return fmt::format(
      "CREATE OR REPLACE DEFINER = root@localhost TRIGGER {} BEFORE {} ON {} FOR EACH ROW"
      " IF {} THEN SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT ="
      " 'Writes are blocked while Skep repairs a table (operation {})'; END IF;\n",
      qualified_name({table.database, guard_name(request, name, event)}), event,
      qualified_name(table), condition, request.id);
}

std::string guard_parent(const RepairRequest& request, const ParentKey& key,
                         const std::string& name) {
  std::vector<std::string> changes;
  for (const std::string& column : key.columns)
    changes.push_back(
        fmt::format("NOT BINARY OLD.{0} <=> BINARY NEW.{0}", quote_identifier(column)));
  return create_guard(request, key.parent, name, "DELETE") +
         create_guard(request, key.parent, name, "UPDATE", join(changes, " OR "));
}

/// Returns "" if the table can be repaired.
std::string describe_obstacle(const RepairRequest& request, const SqlRow& row,
                              const protocol::Table& table) {
  const Bytes size{parse_integer<std::uint64_t>(row[1]).value_or(0)};
  if (row[0] != "BASE TABLE") return "its type is " + row[0];
  if (table.engine != "InnoDB") return "its engine is " + table.engine;
  if (row[2] != "0") return "it has an INSERT trigger, which would fire for each row";
  if (table.key.empty() && size > kMaxKeylessSize)
    return "it has " + format_bytes(size) + ", and no primary key by which to copy it in parts";
  // Each member's rows are saved on all members, and all rows are written to the binary log too.
  const Bytes needed{size.count * (2 * request.members.size() + 1)};
  if (needed > request.free_space) {
    return fmt::format("it needs {} on each member, and one can spare only {}",
                       format_bytes(needed), format_bytes(request.free_space));
  }
  return "";
}

}  // namespace

TableName stand_in_table(const RepairRequest& request) {
  return {request.table.database, name_prefix(request) + "stand_in"};
}

TableName original_table(const RepairRequest& request) {
  return {request.table.database, name_prefix(request) + "original"};
}

std::string describe_table(const TableName& table) {
  return fmt::format(
      "SELECT TABLE_TYPE, DATA_LENGTH + INDEX_LENGTH, (SELECT COUNT(*) FROM"
      " information_schema.TRIGGERS WHERE {} AND EVENT_MANIPULATION = 'INSERT'"
      " AND TRIGGER_NAME NOT RLIKE '^skep_repair_[0-9]+_'), AUTO_INCREMENT"
      " FROM information_schema.TABLES WHERE {};\n",
      is_table(table, "EVENT_OBJECT"), is_table(table));
}

Result<void> check_table(const RepairRequest& request, const std::vector<SqlRow>& description,
                         const protocol::Table& table) {
  if (description.empty() || description[0].size() != 4) {
    return refusal(Reason::TableNotRepairable,
                   "cannot repair " + to_string(request.table) + ": there is no such table");
  }
  const std::string obstacle = describe_obstacle(request, description[0], table);
  if (obstacle.empty()) return {};
  return protocol::repair_refusal(request.table, request.source, obstacle);
}

std::string select_parent_keys(const TableName& child) {
  return fmt::format(
      "SELECT k.CONSTRAINT_NAME, k.REFERENCED_TABLE_SCHEMA, k.REFERENCED_TABLE_NAME,"
      " k.REFERENCED_COLUMN_NAME, CONCAT(r.UPDATE_RULE, r.DELETE_RULE) RLIKE 'CASCADE|SET'"
      " FROM information_schema.KEY_COLUMN_USAGE AS k"
      " JOIN information_schema.REFERENTIAL_CONSTRAINTS AS r USING (CONSTRAINT_NAME)"
      " WHERE k.TABLE_SCHEMA = {0} AND k.TABLE_NAME = {1} AND r.CONSTRAINT_SCHEMA = {0}"
      " AND r.TABLE_NAME = {1} AND k.REFERENCED_TABLE_NAME IS NOT NULL"
      " ORDER BY k.CONSTRAINT_NAME, k.ORDINAL_POSITION;\n",
      quote_string(child.database), quote_string(child.table));
}

std::vector<ParentKey> parse_parent_keys(const std::vector<SqlRow>& rows) {
  std::vector<ParentKey> keys;
  const std::string* constraint = nullptr;
  for (const SqlRow& row : rows) {
    if (row.size() != 5) continue;
    if (constraint == nullptr || *constraint != row[0])
      keys.push_back({.parent = {row[1], row[2]}, .changes_child = row[4] == "1"});
    constraint = row.data();
    keys.back().columns.push_back(row[3]);
  }
  return keys;
}

std::optional<std::vector<TableName>> order_ancestors(const RepairRequest& request,
                                                      const ForeignKeys& keys) {
  std::vector<TableName> ordered;
  for (ForeignKeys left = keys; !left.empty();) {
    const auto next = std::ranges::find_if(left, [&](const auto& child) {
      return std::ranges::none_of(child.second, [&](const ParentKey& key) {
        return key.parent != child.first && left.contains(key.parent);
      });
    });
    if (next == left.end()) return std::nullopt;
    if (next->first != request.table && next->first != original_table(request))
      ordered.push_back(next->first);
    left.erase(next);
  }
  return ordered;
}

std::string guard_table(const RepairRequest& request, const TableName& table,
                        const std::string& name) {
  std::string sql;
  for (const char* event : kWriteEvents) sql += create_guard(request, table, name, event);
  return sql;
}

std::string guard_parents(const RepairRequest& request, const ForeignKeys& keys) {
  std::string sql;
  std::vector<TableName> children{request.table};
  int count = 0;
  for (std::size_t i = 0; i < children.size(); ++i) {
    for (const ParentKey& key : keys.at(children[i])) {
      // A cascade fires no trigger, so it is stopped where it would begin. The table's own parents
      // are guarded in any case, because they do not notice their children while it is refilled.
      if (key.parent == request.table || (i > 0 && !key.changes_child)) continue;
      sql += guard_parent(request, key, fmt::format("parent{}", ++count));
      if (std::ranges::count(children, key.parent) == 0) children.push_back(key.parent);
    }
  }
  return sql;
}

std::string with_inserts_paused(const RepairRequest& request,
                                const std::vector<TableName>& ancestors, const std::string& ddl) {
  std::string sql;
  std::vector<SqlRow> guards;
  for (const TableName& table : ancestors) {
    const std::string name = fmt::format("{}{}", kPauseName, guards.size() + 1);
    sql += create_guard(request, table, name, "INSERT");
    guards.insert(guards.begin(), {table.database, guard_name(request, name, "INSERT")});
  }
  return sql + ddl + drop_guards(guards);
}

bool is_pause_guard(const SqlRow& guard) {
  return guard.size() == 2 && contains(guard[1], kPauseName);
}

std::string select_guards(const RepairRequest& request) {
  return "SELECT TRIGGER_SCHEMA, TRIGGER_NAME FROM information_schema.TRIGGERS"
         " WHERE TRIGGER_NAME RLIKE '^" +
         name_prefix(request) + "'";
}

std::string select_guards(const RepairRequest& request, const TableName& only) {
  return select_guards(request) + " AND DEFINER = 'root@localhost' AND " +
         is_table(only, "EVENT_OBJECT");
}

bool is_guarded(const std::vector<SqlRow>& rows) {
  return std::ranges::count(rows, 2U, &SqlRow::size) == std::ssize(kWriteEvents);
}

std::string drop_guards(const std::vector<SqlRow>& guards) {
  std::string sql;
  for (const SqlRow& row : guards) {
    if (row.size() == 2)
      sql += "DROP TRIGGER IF EXISTS " + qualified_name({row[0], row[1]}) + ";\n";
  }
  return sql;
}

std::string select_exists(const TableName& table) {
  return "SELECT COUNT(*) FROM information_schema.TABLES WHERE " + is_table(table) + ";\n";
}

std::string copy_chunk(const TableName& from, const TableName& to, const protocol::Table& table,
                       bool first, std::uint64_t size) {
  std::vector<std::string> columns;
  for (const protocol::Column& column : table.columns)
    columns.push_back(quote_identifier(column.name));
  const protocol::Chunk chunk = protocol::select_chunk(from, table, first, size);
  return fmt::format(
      "{0}INSERT INTO {1} ({2}) SELECT {2} FROM {3};\n"
      "SELECT @end0 IS NOT NULL, ROW_COUNT()",
      chunk.prepare, qualified_name(to), join(columns, ", "), chunk.source);
}

}  // namespace skep::agent::tasks::repair
