// Checks and repairs the tables that Skep keeps in the schema `skep`. Pure.
//
// An administrator or a dump can put anything there, so one rule applies: a table that is not
// intact counts as missing, and is dropped and created again. Its owner then refills it.

#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace skep::agent {

/// An InnoDB table of NOT NULL columns, with the collation ascii_bin and only a primary key.
struct OwnTable {
  std::string_view name;  // Without the schema.
  /// As information_schema spells them: "id bigint(20) unsigned auto_increment, node char(36)".
  std::string_view columns;
  std::string_view key;                 // "cluster, node"
  std::string_view valid_row = "TRUE";  // An SQL condition that holds for all that Skep writes.
  /// The sentinel has up to 3,000 rows, and the SQL client reads no more than 4,096.
  int max_rows = 4'000;
};

/// Overrides the global settings that would disturb statements on these tables, and limits their
/// time. It needs no privilege. Foreign keys are off, because any table may refer to Skep's.
inline constexpr const char* kOwnTableSession =
    "SET SESSION autocommit = 1, wsrep_sync_wait = 0, sql_mode = 'NO_AUTO_CREATE_USER',"
    " sql_select_limit = 1000, sql_big_selects = 1, sql_safe_updates = 0, foreign_key_checks = 0,"
    " tx_isolation = 'READ-COMMITTED', tx_read_only = 0, max_statement_time = 10,"
    " lock_wait_timeout = 1, innodb_lock_wait_timeout = 1";

/// Returns a statement that changes nothing, and fails with Reason::SqlTableMissing unless the
/// table is intact: it has exactly its definition and no trigger, at most `max_rows` rows, all of
/// them valid, and AUTO_INCREMENT values to spare.
std::string check_table(const OwnTable& table);

/// Returns statements that replace the table with an empty one, unless it is intact. They lift the
/// session's time limits, and fail on a member that would not replicate them.
std::vector<std::string> repair_table(const OwnTable& table);

/// Returns the table's name for a FROM or UPDATE clause. Even opening a view can call a function
/// with the session's privileges. An index hint makes MariaDB refuse a view before that.
std::string base_table(std::string_view name);

/// Returns "INTO skep.NAME SELECT VALUES FROM ...", to follow INSERT or REPLACE. It adds one row,
/// and refuses a view like base_table(). `values` are separated by commas.
std::string into_base_table(std::string_view name, std::string_view values);

}  // namespace skep::agent
