// The rights and settings of the job accounts that load tables into the cluster.

#pragma once

#include <string>
#include <string_view>

namespace skep {

/// Allow everything with tables and rows, but no views or stored programs. Other members create a
/// view with all rights, and run the functions in it.
inline constexpr std::string_view kLoadPrivileges =
    "SELECT, INSERT, UPDATE, DELETE, DELETE HISTORY, CREATE, ALTER, DROP, INDEX, REFERENCES, "
    "CREATE TEMPORARY TABLES";

/// Assignments for a session that loads rows. Any client can turn these checks off for itself, so
/// existing rows may break the rules, and must be stored as they are.
inline constexpr std::string_view kLoadRowsUnchanged =
    "foreign_key_checks = 0, check_constraint_checks = 0,"
    " sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES'";

/// Returns "PRIVILEGES ON `database`.*", with the wildcards in the name escaped.
std::string grant_on_database(std::string_view privileges, std::string_view database);

}  // namespace skep
