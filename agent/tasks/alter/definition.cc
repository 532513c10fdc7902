#include "agent/tasks/alter/definition.h"

#include <fmt/format.h>

#include "common/strings.h"

namespace skep::agent::tasks::alter {
namespace {

/// The first column of each row says what it describes, except in that of SHOW CREATE TABLE.
constexpr const char* kDescription = R"(
SELECT 'table', TABLE_TYPE, ENGINE, DATA_LENGTH + INDEX_LENGTH, CREATE_TIME
  FROM information_schema.TABLES WHERE TABLE_SCHEMA = {0} AND TABLE_NAME = {1};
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
IF (SELECT TABLE_TYPE = 'BASE TABLE' FROM information_schema.TABLES
  WHERE TABLE_SCHEMA = {0} AND TABLE_NAME = {1}) THEN SHOW CREATE TABLE {2}; END IF;
)";

/// InnoDB names a partition "DATABASE/TABLE#P#PARTITION", in the encoding of file names.
constexpr const char* kStorageIds = R"(
SET @name = CONCAT(BINARY CONVERT(IF(@@lower_case_table_names, LOWER({0}), {0}) USING filename), '/',
  BINARY CONVERT(IF(@@lower_case_table_names, LOWER({1}), {1}) USING filename));
SELECT COUNT(*), SUM(CRC32(CONCAT(TABLE_ID, SUBSTRING(NAME, LENGTH(@name) + 1))))
  FROM information_schema.INNODB_SYS_TABLES WHERE BINARY SUBSTRING_INDEX(NAME, '#', 1) = @name;
)";

constexpr std::string_view kTableOptions = "\n) ENGINE=InnoDB";
constexpr std::string_view kNextId = " AUTO_INCREMENT=";

bool is_create_table(const SqlRow& row) {
  return row.size() == 2 && row[1].starts_with("CREATE TABLE ") && contains(row[1], kTableOptions);
}

std::string without_name_and_next_id(std::string text) {
  const std::size_t next_id = text.rfind(kTableOptions) + kTableOptions.size();
  if (std::string_view(text).substr(next_id).starts_with(kNextId))
    text.erase(next_id, text.find(' ', next_id + 1) - next_id);
  return text.substr(text.find('\n'));
}

}  // namespace

bool Column::is_generated() const {
  return contains(extra, "GENERATED");
}

bool Column::is_auto_increment() const {
  return contains(extra, "auto_increment");
}

std::string Column::character_set() const {
  return collation.substr(0, collation.find('_'));
}

bool is_same_definition(const Definition& a, const Definition& b) {
  return a.type == b.type && a.text == b.text && a.foreign_keys == b.foreign_keys &&
         a.triggers == b.triggers;
}

std::string describe(const protocol::TableName& table) {
  return fmt::format(fmt::runtime(kDescription), quote_string(table.database),
                     quote_string(table.table), protocol::qualified_name(table));
}

std::string identify_storage(const protocol::TableName& table) {
  return fmt::format(fmt::runtime(kStorageIds), quote_string(table.database),
                     quote_string(table.table));
}

Definition parse_definition(const std::vector<SqlRow>& rows) {
  const auto number = [](const std::string& cell) {
    return parse_integer<std::uint64_t>(cell).value_or(0);
  };
  Definition table;
  for (const SqlRow& row : rows) {
    if (row.size() < 2) continue;
    if (is_create_table(row)) {
      table.text = without_name_and_next_id(row[1]);
      continue;
    }
    if (row[0] == "table" && row.size() == 5) {
      table.type = row[1];
      table.engine = row[2];
      table.size = Bytes{number(row[3])};
      table.altered_at = row[4];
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
