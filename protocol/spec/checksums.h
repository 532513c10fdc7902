// The task that computes checksums of tables, and its result (agent/tasks/checksums/README.md).

#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "common/ids.h"
#include "common/result.h"
#include "protocol/encoding/enum_names.h"
#include "protocol/encoding/is.h"
#include "protocol/mariadb/tables.h"

namespace skep::protocol {

/// One task reads a *page* of at most this many tables. Whatever their names, its result then fits
/// into a health sample and into the agent's record of the task.
inline constexpr std::size_t kTablesPerPage = 100;

void fields(Is<TableName> auto& m, auto&& f) {
  f("database", m.database);
  f("table", m.table);
}

/// All `members` get the same task, with the same ID.
struct ChecksumRequest {
  std::vector<NodeId> members{};    // The first one runs the barrier.
  std::vector<TableName> tables{};  // If empty, the member's first tables that follow `after`.
  TableName after{};
  std::uint64_t tables_done = 0;  // For display: how many earlier pages have had.
  bool operator==(const ChecksumRequest&) const = default;
};

void fields(Is<ChecksumRequest> auto& m, auto&& f) {
  f("members", m.members);
  f("tables", m.tables);
  f("after", m.after);
  f("tables_done", m.tables_done);
}

enum class TableKind : std::uint8_t { Absent, Table, View, Unreadable };

constexpr EnumNames<4> enum_names(TableKind) {
  return {"absent", "table", "view", "unreadable"};
}

/// One table on one server.
struct TableChecksum {
  TableName name{};
  TableKind kind = TableKind::Absent;
  std::string engine{};
  std::string altered_at{};  // See Table::altered_at.
  std::string columns{};     // A hash of their names and types.
  std::uint64_t rows = 0;
  std::uint64_t checksum = 0;
  std::string error{};  // For display: why it is Unreadable.
  bool operator==(const TableChecksum&) const = default;
};

void fields(Is<TableChecksum> auto& m, auto&& f) {
  f("name", m.name);
  f("kind", m.kind);
  f("engine", m.engine);
  f("altered_at", m.altered_at);
  f("columns", m.columns);
  f("rows", m.rows);
  f("checksum", m.checksum);
  f("error", m.error);
}

struct ChecksumResult {
  std::int64_t seqno = -1;              // Of the snapshot.
  std::vector<TableChecksum> tables{};  // In the order of their names.
  bool more = false;                    // The page has ended before the last table.
  bool operator==(const ChecksumResult&) const = default;
};

void fields(Is<ChecksumResult> auto& m, auto&& f) {
  f("seqno", m.seqno);
  f("tables", m.tables);
  f("more", m.more);
}

/// Returns the entry for a table whose rows have yet to be added.
TableChecksum empty_checksum(const TableName& name, const Table& table);

/// Adds the result of checksum_chunk_sql(). Returns whether more chunks follow. Fails with
/// Code::Corrupt for any other result.
Result<bool> add_chunk(const std::vector<SqlRow>& result, TableChecksum& sum);

/// Returns whether neither is a table, or both have the same columns and rows.
bool has_same_content(const TableChecksum& a, const TableChecksum& b);

}  // namespace skep::protocol
