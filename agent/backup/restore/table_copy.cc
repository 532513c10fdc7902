#include "agent/backup/restore/table_copy.h"

#include <fmt/format.h>

#include <utility>

#include "common/reasons/backup.h"
#include "common/strings.h"
#include "common/units.h"

namespace skep::backup {
namespace {

using Column = SourceTable::Column;

/// Each statement is a transaction, which all members must hold in memory.
constexpr Bytes kInsertSize = mib(1);
/// The highest value of max_allowed_packet.
constexpr Bytes kMaxRowText = gib(1);

// Definitions.
//
// SHOW CREATE TABLE prints "?" for each character that utf8mb3 lacks, such as an emoji. So the
// labels and the default of such a column are read from a temporary table, and put in as bytes.

constexpr std::string_view kProbeColumn = R"(
CREATE OR REPLACE TEMPORARY TABLE mysql.skep_probe SELECT {column} AS v FROM {table} LIMIT 0;
INSERT mysql.skep_probe VALUES ();
SET @default = (SELECT HEX(CAST(v AS BINARY)) FROM mysql.skep_probe);
DELETE FROM mysql.skep_probe;
INSERT mysql.skep_probe {all_labels};
SELECT @default, GROUP_CONCAT('x''', HEX(CAST(v AS BINARY)), '''' ORDER BY CAST(v AS UNSIGNED))
  FROM mysql.skep_probe WHERE CAST(v AS UNSIGNED) <> 0;
)";

bool may_have_lost_labels(const Column& column) {
  return contains(column.column_type, "?");
}

bool may_have_lost_default(const Column& column) {
  return column.column_default.starts_with('\'') && contains(column.column_default, "?");
}

bool needs_probe(const Column& column) {
  return may_have_lost_labels(column) || may_have_lost_default(column);
}

/// Its one row has the default in hexadecimal, and the labels as a list of literals.
std::string probe_query(const SourceTable& table, const Column& column) {
  std::string_view all_labels = "SELECT NULL LIMIT 0";
  if (column.data_type == "enum") all_labels = "SELECT seq FROM mysql.seq_1_to_65535";
  if (column.data_type == "set") all_labels = "SELECT 1 << seq FROM mysql.seq_0_to_63";
  return fmt::format(kProbeColumn, fmt::arg("column", quote_identifier(column.name)),
                     fmt::arg("table", quote_identifier(table.name)),
                     fmt::arg("all_labels", all_labels));
}

void put_in_probe(std::string& definition, const Column& column, const SqlRow& probe) {
  std::size_t position = definition.find("\n  " + quote_identifier(column.name) + " ");
  const auto replace_next = [&](const std::string& printed, const std::string& exact) {
    position = definition.find(printed, position);
    if (position != std::string::npos) definition.replace(position, printed.size(), exact);
  };
  if (may_have_lost_labels(column))
    replace_next(column.column_type, column.data_type + "(" + probe[1] + ")");
  if (may_have_lost_default(column))
    replace_next(" DEFAULT " + column.column_default, " DEFAULT x'" + probe[0] + "'");
}

// Rows.
//
// The output has a record with each table's index, and then one for each of its rows: "(1,'a')".
// A record can contain line breaks but no zero byte, so a second column with that byte ends it.

constexpr std::string_view kEmptyPeriod = "empty period";

/// Returns an expression that gives the column's value as a literal.
std::string literal_of(const Column& column) {
  const std::string name = quote_identifier(column.name);
  const std::string& type = column.data_type;
  // Labels can repeat or look like numbers, and YEAR(2) prints two of its four digits.
  if (type == "enum" || type == "set") return "IFNULL(CAST(" + name + " AS UNSIGNED), 'NULL')";
  if (type == "year") return "IFNULL(YEAR(" + name + "), 'NULL')";
  // A FLOAT prints with six digits, but a DOUBLE without a scale with as many as it needs.
  if (type == "float" || type == "double") return "QUOTE(CAST(" + name + " AS DOUBLE))";
  return "QUOTE(CAST(" + name + " AS BINARY))";
}

std::string row_query(const SourceTable& table) {
  std::vector<std::string> literals;
  std::string order;
  for (const Column& column : table.columns) {
    if (!column.is_generated) literals.push_back(literal_of(column));
    if (column.name == "FTS_DOC_ID") order = " ORDER BY FTS_DOC_ID";  // InnoDB accepts no other.
  }
  const std::string start = quote_identifier(table.row_start);
  const std::string end = quote_identifier(table.row_end);
  if (table.copies_history) {
    literals.push_back("QUOTE(" + start + ")");
    // The end of a current row is in 2038 or in 2106, depending on the release series.
    literals.push_back(fmt::format(
        "IF({0} IN ('2038-01-19 03:14:07.999999', '2106-02-07 06:28:15.999999'), 'DEFAULT',"
        " QUOTE({0}))",
        end));
  }
  // CONCAT returns NULL if the row is too large.
  std::string record = fmt::format("CONCAT(BINARY '(', {}, ')')",
                                   literals.empty() ? "''" : join(literals, ", ',', "));
  if (table.copies_history)
    record = fmt::format("IF({} < {}, {}, '{}')", start, end, record, kEmptyPeriod);
  return fmt::format("SELECT {}, x'00' FROM {}{}{};\n", record, quote_identifier(table.name),
                     table.copies_history ? " FOR SYSTEM_TIME ALL" : "", order);
}

std::string insert_into(const SourceTable& table) {
  std::vector<std::string> names;
  for (const Column& column : table.columns) {
    if (!column.is_generated) names.push_back(quote_identifier(column.name));
  }
  if (table.copies_history)
    names.insert(names.end(), {quote_identifier(table.row_start), quote_identifier(table.row_end)});
  return "INSERT INTO " + quote_identifier(table.name) + " (" + join(names, ",") + ") VALUES ";
}

Error unexpected_output() {
  return {Code::Corrupt, "the restored copy has given an unexpected answer",
          Reason::BackupToolFailed};
}

Error row_too_large(const SourceTable& table) {
  return {Code::Invalid,
          "a row of the table " + quote_identifier(table.name) + " is too large to copy",
          Reason::BackupToolFailed,
          {.cause = "With its quotes and escapes, it exceeds MariaDB's limit of 1 GiB a statement.",
           .fix = {"Restore the whole backup into a new cluster, with --from-cluster."}}};
}

}  // namespace

std::string definition_queries(const std::vector<SourceTable>& tables) {
  std::string queries = "SET time_zone = '+00:00', group_concat_max_len = 1073741824;\n";
  for (const SourceTable& table : tables) {
    const std::string name = quote_identifier(table.name);
    if (table.is_sequence) {
      queries += fmt::format(
          "SHOW CREATE SEQUENCE {0};\nSELECT next_not_cached_value, cycle_count FROM {0};\n", name);
    } else {
      queries += "SHOW CREATE TABLE " + name + ";\n";
    }
    for (const Column& column : table.columns) {
      if (needs_probe(column)) queries += probe_query(table, column);
    }
  }
  return queries;
}

Result<std::vector<std::string>> create_statements(const std::vector<SourceTable>& tables,
                                                   const std::vector<SqlRow>& definitions) {
  auto row = definitions.begin();
  const auto next_pair = [&]() -> Result<SqlRow> {
    if (row == definitions.end() || row->size() != 2) return unexpected_output();
    return *row++;
  };
  std::vector<std::string> statements;
  for (const SourceTable& table : tables) {
    ASSIGN_OR_RETURN(const SqlRow shown, next_pair());
    statements.push_back(shown[1]);
    if (table.is_sequence) {
      ASSIGN_OR_RETURN(const SqlRow state, next_pair());
      statements.push_back(fmt::format("DO SETVAL({}, {}, 0, {})", quote_identifier(table.name),
                                       state[0], state[1]));
    }
    for (const Column& column : table.columns) {
      if (!needs_probe(column)) continue;
      ASSIGN_OR_RETURN(const SqlRow probe, next_pair());
      put_in_probe(statements.back(), column, probe);
    }
  }
  return statements;
}

std::string row_queries(const std::vector<SourceTable>& tables) {
  std::string queries = "SET time_zone = '+00:00', system_versioning_asof = DEFAULT;\n";
  for (std::size_t i = 0; i < tables.size(); ++i) {
    if (!tables[i].is_sequence)
      queries += fmt::format("SELECT {}, x'00';\n{}", i, row_query(tables[i]));
  }
  return queries;
}

Result<void> InsertWriter::add(std::string_view output) {
  for (std::size_t end = 0; (end = output.find('\0')) != std::string_view::npos;) {
    pending_ += output.substr(0, end);
    output.remove_prefix(end + 1);
    RETURN_IF_ERROR(add_record(trim(std::exchange(pending_, ""))));
  }
  pending_ += output;
  if (pending_.size() > kMaxRowText.count) return unexpected_output();
  return {};
}

Result<void> InsertWriter::finish() {
  if (!is_blank(pending_)) return unexpected_output();
  return flush();
}

Result<void> InsertWriter::add_record(std::string_view record) {
  if (const auto index = parse_integer<std::size_t>(record); index && *index < tables_.size()) {
    table_ = &tables_[*index];
    return flush();
  }
  if (table_ == nullptr) return unexpected_output();
  if (record == kEmptyPeriod) {
    empty_periods_.insert(table_->name);
    return {};
  }
  if (!record.starts_with('(')) return row_too_large(*table_);
  if (statement_.size() + record.size() > kInsertSize.count) RETURN_IF_ERROR(flush());
  statement_ += statement_.empty() ? insert_into(*table_) : ",";
  statement_ += record;
  return {};
}

Result<void> InsertWriter::flush() {
  if (statement_.empty()) return {};
  return sink_(std::exchange(statement_, ""));
}

}  // namespace skep::backup
