// Turns the tables of a restored database into statements that create them again, with equal rows.
//
// mariadb-dump would not do. It rounds FLOAT values, converts text through Unicode, confuses the
// values of an ENUM, and fails on a table that is versioned by transaction IDs. Here each value
// travels as its stored bytes or its number.

#pragma once

#include <cstddef>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "common/sql.h"

namespace skep::backup {

struct SourceTable {
  /// As in information_schema.columns.
  struct Column {
    std::string name;
    std::string data_type;         // "enum"
    std::string column_type{};     // "enum('a','b')"
    std::string column_default{};  // "'a'"
    bool is_generated = false;
  };
  std::string name;
  bool is_sequence = false;
  std::vector<Column> columns{};
  bool copies_history = false;  // Otherwise only the current rows are copied.
  std::string row_start = "row_start";
  std::string row_end = "row_end";
};

/// Returns queries for a server whose default database has the `tables`.
std::string definition_queries(const std::vector<SourceTable>& tables);

/// Returns the statements that create the `tables`, and that advance the sequences among them.
/// `definitions` is the output of definition_queries(). Fails with Code::Corrupt if it does not
/// fit.
Result<std::vector<std::string>> create_statements(const std::vector<SourceTable>& tables,
                                                   const std::vector<SqlRow>& definitions);

/// Returns queries like definition_queries(), whose output is for an InsertWriter. The client must
/// run with --raw.
std::string row_queries(const std::vector<SourceTable>& tables);

/// Assignments for the session that runs the statements of an InsertWriter. Its strings are bytes.
inline constexpr std::string_view kInsertSettings = "NAMES binary";

/// Combines the output of row_queries() into INSERT statements of about 1 MiB, or of one row.
class InsertWriter {
 public:
  using Sink = std::function<Result<void>(std::string_view statement)>;
  InsertWriter(const std::vector<SourceTable>& tables, Sink sink)
      : tables_(tables), sink_(std::move(sink)) {}

  /// Accepts the output in pieces of any size. Fails like the sink, or with
  /// Reason::BackupToolFailed if a row does not fit into a statement.
  Result<void> add(std::string_view output);
  /// Must be called at the end.
  Result<void> finish();

  /// The tables with history rows that ended as they began. MariaDB refuses to insert those.
  const std::set<std::string>& tables_with_empty_periods() const { return empty_periods_; }

 private:
  Result<void> add_record(std::string_view record);
  Result<void> flush();

  const std::vector<SourceTable>& tables_;
  Sink sink_;
  const SourceTable* table_ = nullptr;
  std::string pending_;  // The start of a record.
  std::string statement_;
  std::set<std::string> empty_periods_;
};

}  // namespace skep::backup
