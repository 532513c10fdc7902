// Reads the settings and contents of the source or of a member.

#pragma once

#include <map>
#include <set>
#include <string>

#include "common/units.h"
#include "coordinator/remote/sql_session.h"

namespace skep::coordinator::live_import {

struct ServerFacts {
  using Names = std::set<std::string>;

  std::map<std::string, std::string> variables{};  // System and status variables, in lower case.
  Names privileges{};                              // The account's global privileges.

  // The remaining fields come from read_contents(), and leave out MariaDB's own databases.
  bool filters_binlog = false;
  std::map<std::string, std::string> databases{};  // The default collation of each.
  Names occupied{};                                // The databases that have tables or views.
  Names not_innodb{};                              // Tables, as "database.name".
  Names versioned{};
  Names old_temporal{};  // Tables with time columns in the format of MariaDB 5.3.
  Names events{};
  Bytes size{};  // An estimate for rows and indexes.

  /// Returns a variable, or "" if the server does not have it.
  std::string operator[](const std::string& name) const;
  bool is_encrypted() const { return !(*this)["ssl_cipher"].empty(); }
};

/// Reads the variables and privileges. Works with any account, and with MySQL.
Result<ServerFacts> read_settings(SqlSession& session);

/// Adds the remaining fields to `facts`. The source must have passed check_access().
Result<void> read_contents(SqlSession& session, ServerFacts& facts);

}  // namespace skep::coordinator::live_import
