#include "agent/tasks/alter/definition.h"

#include <fmt/format.h>

#include "common/strings.h"

namespace skep::agent::tasks::alter {
namespace {

/// The first column of each row says what it describes.
constexpr const char* kDescription = R"(
SELECT 'table', TABLE_TYPE, ENGINE, DATA_LENGTH + INDEX_LENGTH FROM information_schema.TABLES
  WHERE TABLE_SCHEMA = {0} AND TABLE_NAME = {1};
SELECT 'column', LOWER(COLUMN_NAME), COLUMN_TYPE, IS_NULLABLE, COLUMN_DEFAULT, EXTRA,
  COLLATION_NAME, CHARACTER_MAXIMUM_LENGTH FROM information_schema.COLUMNS
  WHERE TABLE_SCHEMA = {0} AND TABLE_NAME = {1};
SELECT IF(INDEX_NAME = 'PRIMARY', 'primary', IF(MIN(NON_UNIQUE), 'key', 'unique')),
  GROUP_CONCAT('`', LOWER(COLUMN_NAME), '`', IFNULL(CONCAT('(', SUB_PART, ')'), '')
    ORDER BY SEQ_IN_INDEX) FROM information_schema.STATISTICS
  WHERE TABLE_SCHEMA = {0} AND TABLE_NAME = {1} GROUP BY INDEX_NAME;
SELECT 'check', CHECK_CLAUSE FROM information_schema.CHECK_CONSTRAINTS
  WHERE CONSTRAINT_SCHEMA = {0} AND TABLE_NAME = {1};
SELECT 'foreign', CONSTRAINT_NAME FROM information_schema.REFERENTIAL_CONSTRAINTS WHERE ({0}, {1})
  IN ((CONSTRAINT_SCHEMA, TABLE_NAME), (UNIQUE_CONSTRAINT_SCHEMA, REFERENCED_TABLE_NAME));
SELECT 'trigger', TRIGGER_NAME, DEFINER FROM information_schema.TRIGGERS
  WHERE EVENT_OBJECT_SCHEMA = {0} AND EVENT_OBJECT_TABLE = {1};
)";

}  // namespace

bool Column::is_generated() const {
  return contains(extra, "GENERATED");
}

std::string describe(const protocol::TableName& table) {
  return fmt::format(fmt::runtime(kDescription), quote_string(table.database),
                     quote_string(table.table));
}

Definition parse_definition(const std::vector<SqlRow>& rows) {
  const auto number = [](const std::string& cell) {
    return parse_integer<std::uint64_t>(cell).value_or(0);
  };
  Definition table;
  for (const SqlRow& row : rows) {
    if (row.size() < 2) continue;
    if (row[0] == "table" && row.size() == 4) {
      table.type = row[1];
      table.engine = row[2];
      table.size = Bytes{number(row[3])};
    }
    if (row[0] == "column" && row.size() == 8)
      table.columns[row[1]] = {row[2], row[3] == "YES", row[4], row[5], row[6], number(row[7])};
    if (row[0] == "primary") table.primary_key = row[1];
    if (row[0] == "primary" || row[0] == "unique") table.unique_keys.insert(row[1]);
    if (row[0] == "key") table.other_keys.insert(row[1]);
    if (row[0] == "check") table.checks.insert(row[1]);
    if (row[0] == "foreign") table.foreign_keys.insert(row[1]);
    if (row[0] == "trigger" && row.size() == 3) table.triggers[row[1]] = row[2];
  }
  return table;
}

}  // namespace skep::agent::tasks::alter
