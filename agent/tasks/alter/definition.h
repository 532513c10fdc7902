// A table's definition: the parts that decide how it can be changed, and the whole as text.

#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "common/sql.h"
#include "common/units.h"
#include "protocol/mariadb/tables.h"

namespace skep::agent::tasks::alter {

/// A row of information_schema.COLUMNS.
struct Column {
  std::string type{};  // "int(10) unsigned"
  bool nullable = false;
  std::string default_value{};  // As SQL. Empty if there is none.
  std::string extra{};
  std::string collation{};
  std::uint64_t max_length = 0;  // Of a string, in characters.

  bool is_generated() const;
  bool is_auto_increment() const;
  std::string character_set() const;  // Empty unless it holds text.
  bool operator==(const Column&) const = default;
};

struct Definition {
  std::string type{};  // "BASE TABLE". Empty if there is no such table.
  std::string engine{};
  Bytes size{};                             // InnoDB's estimate, with indexes.
  std::map<std::string, Column> columns{};  // By name, in lower case.
  std::string primary_key{};                // "`a`,`b`(10)"
  std::set<std::string> unique_keys{};      // Likewise. Includes the primary key.
  std::set<std::string> other_keys{};
  std::set<std::string> checks{};
  std::set<std::string> foreign_keys{};           // The names of those from or to the table.
  std::map<std::string, std::string> triggers{};  // Their definers by name.
  /// SHOW CREATE TABLE of a base table, without its name and its next AUTO_INCREMENT value.
  std::string text{};
  /// When ALTER TABLE or RENAME TABLE last touched it on this member, to the second.
  std::string altered_at{};
};

/// Returns whether the two are defined alike, including triggers and foreign keys to them.
bool is_same_definition(const Definition& a, const Definition& b);

/// Returns a script. Without kDescribeTables, it would silently miss checks and foreign keys.
std::string describe(const protocol::TableName& table);
Definition parse_definition(const std::vector<SqlRow>& rows);

/// For root. Selects one row with a checksum of InnoDB's IDs for the table's partitions. TRUNCATE
/// and EXCHANGE PARTITION change nothing else, and RENAME TABLE keeps them.
std::string identify_storage(const protocol::TableName& table);

}  // namespace skep::agent::tasks::alter
