// Reads the settings and contents of the source or of a member.

#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/units.h"
#include "coordinator/remote/sql_session.h"
#include "protocol/mariadb/tables.h"

namespace skep::coordinator::live_import {

/// A column or an index.
struct TablePart {
  protocol::TableName table;
  std::string name;
  bool is_required = false;  // NOT NULL.
  bool is_generated = false;
};

struct ServerFacts {
  using Names = std::set<std::string>;
  using TableNames = std::set<protocol::TableName>;

  std::map<std::string, std::string> variables{};  // System and status variables, in lower case.
  Names privileges{};                              // The account's global privileges.

  // The remaining fields come from read_contents(), and leave out the server's own databases.
  bool filters_binlog = false;
  std::map<std::string, std::string> databases{};  // The default collation of each.
  Names occupied{};                                // The databases that have tables or views.
  TableNames not_innodb{};
  TableNames versioned{};
  TableNames encrypted{};
  TableNames old_temporal{};  // They have time columns in the format of MariaDB 5.3.
  Bytes size{};               // An estimate for rows and indexes.

  // These are read only from MySQL.
  std::vector<TablePart> json_columns{};
  std::vector<TablePart> invisible_columns{};
  std::vector<TablePart> functional_indexes{};
  struct Login {
    std::string account;  // As in SQL: 'mover'@'%'.
    std::string plugin;
  };
  Login login{};

  /// Returns a variable, or "" if the server does not have it.
  std::string operator[](const std::string& name) const;
  /// Returns the release series, such as "10.11".
  std::string series() const;
  bool is_mysql() const { return !variables.contains("gtid_binlog_pos"); }
  const char* product() const { return is_mysql() ? "MySQL" : "MariaDB"; }
  bool is_encrypted() const { return !(*this)["ssl_cipher"].empty(); }
};

/// Returns the SQL condition that `column` does not name one of the server's own databases.
std::string is_imported_database(std::string_view column);

/// Returns SHOW MASTER STATUS, or its name since MySQL 8.2.
const char* show_binlog_status(const ServerFacts& facts);

/// Reads the variables and privileges. Works with any account and any version.
Result<ServerFacts> read_settings(SqlSession& session);

/// Adds the remaining fields to `facts`. The source must have passed check_access().
Result<void> read_contents(SqlSession& session, ServerFacts& facts);

}  // namespace skep::coordinator::live_import
