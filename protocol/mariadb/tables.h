// The SQL that lists a member's tables and computes their checksums. Pure.

#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/result.h"
#include "common/sql.h"
#include "common/time.h"

namespace skep::protocol {

struct TableName {
  std::string database;
  std::string table;
  auto operator<=>(const TableName&) const = default;
};

/// Parses DATABASE.TABLE without quotes. The first dot separates them.
Result<TableName> parse_table_name(const std::string& text);

/// Returns "shop.orders", for display.
inline std::string to_string(const TableName& name) {
  return name.database + "." + name.table;
}

/// Like to_string(), but with "?" for control characters, because an application has chosen it.
std::string printable_name(const TableName& table);

/// Returns "`shop`.`orders`", for SQL.
std::string qualified_name(const TableName& name);

/// Returns the table for a FROM clause. If it has been replaced by a view, the statement fails
/// without opening that, because a view accepts no index hint. No index is used.
std::string base_table_sql(const TableName& name);

struct Column {
  std::string name;
  std::string type;  // Without a length: "varchar".
  bool operator==(const Column&) const = default;
};

struct Table {
  std::string engine{};
  std::string altered_at{};  // Changes with DDL. Not comparable between members.
  std::uint64_t estimated_rows = 0;
  std::vector<Column> columns{};   // Without generated columns.
  std::vector<std::string> key{};  // The leading primary key columns that can delimit a chunk.
};

using Tables = std::map<TableName, Table>;

/// Lists the views, and the tables that store rows on disk, except those of MariaDB itself. This
/// opens every view, so it needs a job account with only kDescribeTables.
std::string list_tables_sql(const std::optional<TableName>& only = {});
Tables parse_tables(const std::vector<SqlRow>& rows);
std::set<TableName> parse_views(const std::vector<SqlRow>& rows);

/// Changes the types so that MySQL and MariaDB compute the same checksums, although they print some
/// numbers differently. Both sessions must also have character_set_connection = binary.
void make_portable(Table& table);

/// Lists those tables among the `window` names that follow `after`, with the same job account, and
/// opens no others. Each row has the database and the name. A final row has those of the window's
/// end, and the number of names beyond it. With `changed_since`, in seconds since 1970, it lists
/// only tables that DDL has touched since then.
std::string list_names_sql(const TableName& after, std::size_t window, std::int64_t changed_since);

/// The first or the next `size` rows of a table, or all rows if it has no key. The position is kept
/// in the session. Like base_table_sql(), it never reads a view.
struct Chunk {
  std::string prepare;  // Statements that find its end. @end0 is NULL if the table ends first.
  std::string source;   // What follows FROM.
};

/// The first chunk begins after `start`, which is empty or a result of checksum_chunk_sql().
Chunk select_chunk(const TableName& name, const Table& table, bool first, std::uint64_t size,
                   const std::string& start = "");

/// Reads that chunk. The result is one row: its last key, or "" if the table has ended, the number
/// of rows, and the sum of their hashes modulo 2^64. That sum does not depend on the order of the
/// rows, and duplicates do not cancel each other.
std::string checksum_chunk_sql(const TableName& name, const Table& table, bool first,
                               std::uint64_t size, const std::string& start = "");

inline constexpr std::uint64_t kMinChunkRows = 1'000;
/// Adapts the size so that a chunk takes about a quarter of a second.
std::uint64_t next_chunk_size(std::uint64_t size, Duration took);

/// Releases the metadata locks that a reader has taken since its `SAVEPOINT aligned`. It fails if
/// the snapshot has ended.
inline constexpr const char* kReleaseTables = "ROLLBACK TO SAVEPOINT aligned;\n";

}  // namespace skep::protocol
