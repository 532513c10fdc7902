#include "agent/backup/plan/extraction.h"

#include <fmt/format.h>

#include <map>

#include "common/strings.h"

namespace skep::backup {
namespace {

// MariaDB stores the name of the database in a default that uses a sequence.
constexpr std::string_view kExtractionQueries = R"(USE information_schema;
SELECT 'database', schema_name, default_collation_name FROM schemata WHERE schema_name = {0};
SELECT 'table', table_name, data_length + index_length FROM tables WHERE table_schema = {0};
SELECT 'engine', table_name, engine FROM tables WHERE table_schema = {0} AND engine <> 'InnoDB';
SELECT 'external foreign key', table_name, constraint_name FROM referential_constraints
  WHERE constraint_schema = {0} AND BINARY unique_constraint_schema <> constraint_schema;
SELECT 'sequence default', table_name, column_name FROM columns
  WHERE table_schema = {0} AND column_default RLIKE '(next|last|set)val[(]`';
SELECT 'float', table_name, column_name FROM columns
  WHERE table_schema = {0} AND data_type = 'float' AND is_generated = 'NEVER';
SELECT 'trigger', trigger_name, 0 FROM triggers WHERE event_object_schema = {0};
SELECT 'routine', name, 0 FROM mysql.proc WHERE db = {0};
SELECT 'event', name, 0 FROM mysql.event WHERE db = {0};
)";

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

Extraction plan_extraction(std::string_view database, const std::vector<SqlRow>& objects) {
  Extraction plan{.statements = "USE " + quote_identifier(database) +
                                ";\nSET system_versioning_alter_history=KEEP;\n"};
  std::map<std::string, int> omitted;
  std::map<std::string, std::vector<std::string>> widened;
  plan.widen_floats = plan.statements;
  for (const SqlRow& row : objects) {
    if (row.size() != 3) continue;
    const std::string& kind = row[0];
    const std::string name = quote_identifier(row[1]);
    const std::string detail = quote_identifier(row[2]);
    if (kind == "database") {
      plan.collation = row[2];
    } else if (kind == "table") {
      ++plan.tables;
      plan.size.count += parse_integer<std::uint64_t>(row[2]).value_or(0);
    } else if (kind == "float") {
      widened[name].push_back("MODIFY " + detail + " DOUBLE");
    } else if (kind == "engine") {  // Galera would not replicate the rows.
      plan.statements += fmt::format("ALTER TABLE {} ENGINE=InnoDB ROW_FORMAT=DYNAMIC;\n", name);
    } else {
      ++omitted[kind];
    }
    if (kind == "external foreign key") {
      plan.statements += fmt::format("ALTER TABLE {} DROP FOREIGN KEY {};\n", name, detail);
    } else if (kind == "sequence default") {
      plan.statements += fmt::format("ALTER TABLE {} ALTER {} DROP DEFAULT;\n", name, detail);
    }
  }
  for (const auto& [table, changes] : widened) {
    plan.widen_floats += fmt::format("ALTER TABLE {} {};\n", table, join(changes, ", "));
  }
  std::vector<std::string> counts;
  counts.reserve(omitted.size());
  for (const auto& [kind, count] : omitted) counts.push_back(plural(count, kind));
  if (!counts.empty()) {
    plan.notes.push_back("Left out to keep the copy apart from live data: " + join(counts, ", ") +
                         ".");
  }
  return plan;
}

}  // namespace skep::backup
