#include "agent/backup/restore/extraction.h"

#include <fmt/format.h>

#include "common/strings.h"

namespace skep::backup {
namespace {

constexpr std::size_t kMaxNamesInNote = 100;

// MariaDB stores the name of the database in a default that uses a sequence.
constexpr std::string_view kExtractionQueries = R"(USE information_schema;
SELECT 'database', schema_name, default_collation_name FROM schemata WHERE schema_name = {0};
SELECT 'table', table_name, table_type, engine, data_length + index_length FROM tables
  WHERE table_schema = {0};
SELECT 'column', table_name, column_name, data_type, column_type, column_default,
  IFNULL(generation_expression, '') FROM columns WHERE table_schema = {0} ORDER BY ordinal_position;
SELECT 'external foreign key', table_name, constraint_name FROM referential_constraints
  WHERE constraint_schema = {0} AND BINARY unique_constraint_schema <> constraint_schema;
SELECT 'sequence default', table_name, column_name FROM columns WHERE table_schema = {0}
  AND column_default RLIKE '(next|last|set)val[(]`' AND column_default NOT LIKE '''%';
SELECT 'trigger', trigger_name, 0 FROM triggers WHERE event_object_schema = {0};
SELECT 'routine', name, 0 FROM mysql.proc WHERE db = {0};
SELECT 'event', name, 0 FROM mysql.event WHERE db = {0};
)";

class ExtractionPlanner {
 public:
  ExtractionPlanner(std::string_view database, bool accepts_history)
      : plan_{.statements = "USE " + quote_identifier(database) + ";\n"},
        accepts_history_(accepts_history) {}

  void add(const SqlRow& row) {
    if (row.size() == 5 && row[0] == "table") add_table(row);
    if (row.size() == 7 && row[0] == "column" && tables_.contains(row[1])) add_column(row);
    if (row.size() == 3) add_object(row[0], row[1], row[2]);
  }

  Extraction finish() && {
    for (auto& [name, table] : tables_) {
      if (table.copies_history && !accepts_history_) {
        table.copies_history = false;
        plan_.differences["Left out the history, which secure_timestamp forbids to insert, of"]
            .insert(name);
      }
      plan_.tables.push_back(std::move(table));
    }
    return std::move(plan_);
  }

 private:
  void add_table(const SqlRow& row) {
    const std::string& name = row[1];
    tables_[name] = {.name = name,
                     .is_sequence = row[2] == "SEQUENCE",
                     .copies_history = row[2] == "SYSTEM VERSIONED"};
    plan_.size.count += parse_integer<std::uint64_t>(row[4]).value_or(0);
    if (row[3] == "InnoDB") return;
    alter(name, "ENGINE=InnoDB ROW_FORMAT=DYNAMIC");  // Galera would not replicate the rows.
    plan_.differences["Converted to InnoDB"].insert(name);
  }

  void add_column(const SqlRow& row) {
    SourceTable& table = tables_.at(row[1]);
    const std::string& expression = row[6];
    const SourceTable::Column column{row[2], row[3], row[4], row[5], !expression.empty()};
    table.columns.push_back(column);
    if (expression == "ROW START") table.row_start = column.name;
    if (expression == "ROW END") table.row_end = column.name;
    // Those IDs mean something only on the server that assigned them, and cannot be inserted.
    if (expression == "ROW END" && column.data_type == "bigint") {
      table.copies_history = false;
      plan_.differences["Left out the history, which is kept by transaction IDs, of"].insert(
          table.name);
    }
  }

  void add_object(const std::string& kind, const std::string& name, const std::string& detail) {
    if (kind == "database") {
      plan_.collation = detail;
    } else if (kind == "external foreign key") {
      alter(name, "DROP FOREIGN KEY " + quote_identifier(detail));
      plan_.differences["Left out the foreign keys to other databases"].insert(name + "." + detail);
    } else if (kind == "sequence default") {
      alter(name, "ALTER " + quote_identifier(detail) + " DROP DEFAULT");
      plan_.differences["Left out the defaults that use a sequence"].insert(name + "." + detail);
    } else {
      plan_.differences["Left out the " + kind + "s"].insert(name);
    }
  }

  void alter(const std::string& table, const std::string& change) {
    plan_.statements += fmt::format("ALTER TABLE {} {};\n", quote_identifier(table), change);
  }

  Extraction plan_;
  bool accepts_history_;
  std::map<std::string, SourceTable> tables_;
};

}  // namespace

std::string view_query(std::string_view database) {
  return "SELECT 'view', table_name, 0 FROM information_schema.tables WHERE table_type = 'VIEW'"
         " AND table_schema = " +
         quote_string(database);
}

std::string drop_views(std::string_view database, const std::vector<SqlRow>& views) {
  std::string statements;
  for (const SqlRow& row : views) {
    if (row.size() != 3) continue;
    statements +=
        fmt::format("DROP VIEW {}.{};\n", quote_identifier(database), quote_identifier(row[1]));
  }
  return statements;
}

std::string extraction_queries(std::string_view database) {
  return fmt::format(kExtractionQueries, quote_string(database));
}

Extraction plan_extraction(std::string_view database, const std::vector<SqlRow>& objects,
                           bool accepts_history) {
  ExtractionPlanner planner(database, accepts_history);
  for (const SqlRow& row : objects) planner.add(row);
  return std::move(planner).finish();
}

std::vector<std::string> describe_differences(const Differences& differences) {
  std::vector<std::string> lines;
  for (const auto& [difference, objects] : differences) {
    if (objects.empty()) continue;
    std::vector<std::string> names(objects.begin(), objects.end());
    if (names.size() > kMaxNamesInNote) {
      names.resize(kMaxNamesInNote);
      names.push_back(fmt::format("and {} more", objects.size() - kMaxNamesInNote));
    }
    lines.push_back(difference + ": " + join(names, ", ") + ".");
  }
  return lines;
}

}  // namespace skep::backup
