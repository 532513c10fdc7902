// The SQL of a table's repair. README.md explains how the statements work together.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "protocol/spec/repair.h"

namespace skep::agent::tasks::repair {

using protocol::RepairRequest;
using protocol::TableName;

/// The names under which the two tables wait while the other one is in place.
TableName stand_in_table(const RepairRequest& request);
TableName original_table(const RepairRequest& request);

/// Returns a statement that selects one row for check_table(), or none if there is no such table.
std::string describe_table(const TableName& table);

/// Takes the result of describe_table(). Fails with Reason::TableNotRepairable, and says why.
Result<void> check_table(const RepairRequest& request, const std::vector<SqlRow>& description,
                         const protocol::Table& table);

/// A foreign key, from the child's point of view.
struct ParentKey {
  TableName parent;
  std::vector<std::string> columns;  // Of the parent.
  bool changes_child = false;        // It has CASCADE or SET NULL.
};

std::string select_parent_keys(const TableName& child);
std::vector<ParentKey> parse_parent_keys(const std::vector<SqlRow>& rows);

/// The foreign keys of the table and of its *ancestors*: all that it refers to, however indirectly.
using ForeignKeys = std::map<TableName, std::vector<ParentKey>>;

/// Returns the ancestors, each after those that it refers to. Returns nullopt if there is a cycle,
/// other than a table that refers to itself.
std::optional<std::vector<TableName>> order_ancestors(const RepairRequest& request,
                                                      const ForeignKeys& keys);

/// Each returns statements that create *guards*: triggers that refuse writes. `name` makes their
/// names unique within the repair. A parent can still get new rows, and change its other columns.
std::string guard_table(const RepairRequest& request, const TableName& table,
                        const std::string& name);
std::string guard_parents(const RepairRequest& request, const ForeignKeys& keys);

/// Returns statements that run `ddl` while the ancestors refuse inserts, which would deadlock with
/// it on the other members.
std::string with_inserts_paused(const RepairRequest& request,
                                const std::vector<TableName>& ancestors, const std::string& ddl);
/// Takes a row of select_guards(). Returns whether with_inserts_paused() has left that guard.
bool is_pause_guard(const SqlRow& guard);

/// Selects the database and name of each guard, of all tables or of `only`.
std::string select_guards(const RepairRequest& request);
std::string select_guards(const RepairRequest& request, const TableName& only);
/// Returns whether `rows` include all guards of one table. Other rows must have another width.
bool is_guarded(const std::vector<SqlRow>& rows);
std::string drop_guards(const std::vector<SqlRow>& guards);

/// Selects 1 or 0.
std::string select_exists(const TableName& table);

/// Returns statements that copy the next `size` rows, and select whether more may follow.
std::string copy_chunk(const TableName& from, const TableName& to, const protocol::Table& table,
                       bool first, std::uint64_t size);

}  // namespace skep::agent::tasks::repair
