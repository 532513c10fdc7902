// What the text of a logged statement, such as DDL, reveals. It is not parsed: a statement in an
// unusual form is not recognized.

#pragma once

#include <string>
#include <string_view>

namespace skep::backup::binlog {

/// Returns the beginning of `statement` on one line, for messages and records. It ends before the
/// first string or hexadecimal literal, since any of them can be a password, a key or user data.
std::string statement_excerpt(std::string_view statement);

/// Returns whether it is ANALYZE, OPTIMIZE or FLUSH, which change no row and no definition.
bool is_maintenance(std::string_view statement);

/// Returns whether it is RENAME TABLE.
bool is_rename_table(std::string_view statement);

/// Returns whether it changes accounts, and names one as CURRENT_USER or CURRENT_ROLE.
bool changes_current_account(std::string_view statement);

}  // namespace skep::backup::binlog
