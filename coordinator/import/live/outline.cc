#include "coordinator/import/live/outline.h"

#include <fmt/format.h>

#include <string_view>

#include "common/strings.h"
#include "coordinator/import/live/server_facts.h"

namespace skep::coordinator::live_import {
namespace {

constexpr std::size_t kMaxOutlineDifferences = 20;

// Sequences are left out, because the cutover copies them. Each server words the columns of a view
// in its own way, so read_outline() drops those.
constexpr std::string_view kSelectOutline = R"(
SELECT TABLE_SCHEMA, CASE TABLE_TYPE WHEN 'VIEW' THEN 'view' WHEN 'SEQUENCE' THEN 'sequence'
    ELSE 'table' END, TABLE_NAME, ''
  FROM information_schema.TABLES WHERE {0};
SELECT TABLE_SCHEMA, 'column', TABLE_NAME, CONCAT('.', COLUMN_NAME, ' ',
    REPLACE(DATA_TYPE, 'geomcollection', 'geometrycollection'),
    IF(DATA_TYPE IN ('char', 'varchar', 'binary', 'varbinary'),
      CONCAT('(', CHARACTER_MAXIMUM_LENGTH, ')'), ''),
    IF(DATA_TYPE = 'decimal', CONCAT('(', NUMERIC_PRECISION, ',', NUMERIC_SCALE, ')'), ''),
    IF(DATA_TYPE LIKE '%int' AND COLUMN_TYPE LIKE '%unsigned%', ' unsigned', ''),
    IF(DATA_TYPE IN ('char', 'varchar', 'enum', 'set') OR DATA_TYPE LIKE '%text', CONCAT(' ', REPLACE(COLLATION_NAME, 'utf8_', 'utf8mb3_')),
      ''),
    IF(IS_NULLABLE = 'NO', ' not null', ''))
  FROM information_schema.COLUMNS WHERE {0};
SELECT TABLE_SCHEMA, IF(NON_UNIQUE, 'index', 'unique index'), TABLE_NAME,
    CONCAT(' (', GROUP_CONCAT(COLUMN_NAME ORDER BY SEQ_IN_INDEX SEPARATOR ', '), ')')
  FROM information_schema.STATISTICS WHERE {0}
  GROUP BY BINARY TABLE_SCHEMA, BINARY TABLE_NAME, INDEX_NAME;
SELECT TABLE_SCHEMA, 'foreign key', TABLE_NAME,
    CONCAT('.', COLUMN_NAME, ' to ', REFERENCED_TABLE_NAME, '.', REFERENCED_COLUMN_NAME)
  FROM information_schema.KEY_COLUMN_USAGE WHERE {0} AND REFERENCED_TABLE_NAME IS NOT NULL;
SELECT ROUTINE_SCHEMA, LOWER(ROUTINE_TYPE), ROUTINE_NAME, '' FROM information_schema.ROUTINES
  WHERE {1};
SELECT TRIGGER_SCHEMA, 'trigger', TRIGGER_NAME, '' FROM information_schema.TRIGGERS WHERE {2};
SELECT EVENT_SCHEMA, 'event', EVENT_NAME, '' FROM information_schema.EVENTS WHERE {3})";

Result<Outline> read_outline(SqlSession& session) {
  const std::string sql = fmt::format(
      kSelectOutline, is_imported_database("TABLE_SCHEMA"), is_imported_database("ROUTINE_SCHEMA"),
      is_imported_database("TRIGGER_SCHEMA"), is_imported_database("EVENT_SCHEMA"));
  ASSIGN_OR_RETURN(const auto rows, session.query(sql, kLongTimeout));
  Outline outline;
  for (const SqlRow& row : rows) {
    if (row.size() != 4 || row[1] == "sequence") continue;
    const auto line = [&](std::string_view kind) {
      return fmt::format("{0}\t{1} {0}.{2}", row[0], kind, row[2]);
    };
    if (row[1] != "column" || outline.contains(line("table")))
      outline.insert(line(row[1]) + row[3]);
  }
  return outline;
}

}  // namespace

Result<Outline> read_source_outline(SqlSession& source) {
  return read_outline(source);
}

Result<Outline> read_member_outline(const Member& member) {
  // This opens views, so it can read no rows of applications.
  ASSIGN_OR_RETURN(const auto session, member.connect_as({kDescribeTables, "TRIGGER, EVENT ON *.*",
                                                          "SELECT ON mysql.proc"}));
  return read_outline(*session);
}

std::vector<std::string> outline_differences(const Outline& source, const Outline& cluster,
                                             const std::set<std::string>& databases) {
  std::vector<std::string> differences;
  const auto add = [&](const char* prefix, const std::string& line) {
    if (differences.size() < kMaxOutlineDifferences)
      differences.push_back(prefix + line.substr(line.find('\t') + 1));
  };
  for (const std::string& line : source) {
    if (!cluster.contains(line)) add("the cluster lacks the ", line);
  }
  for (const std::string& line : cluster) {
    const std::string database = line.substr(0, line.find('\t'));
    const bool holds_data =
        line.starts_with(database + "\ttable ") || line.starts_with(database + "\tcolumn ");
    if (holds_data && databases.contains(database) && !source.contains(line))
      add("only the cluster has the ", line);
  }
  return differences;
}

}  // namespace skep::coordinator::live_import
