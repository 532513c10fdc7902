// Chooses the entries of the server's ddl.log that mariadb-backup may act on.
//
// The server lists there the schema changes that happen during a backup. mariadb-backup repeats
// them on its copy, for the sake of the Aria and MyISAM tables that it has copied before. It does
// so after it has copied the final definitions, so an entry also hits whatever has the name now:
//
// - DROP DATABASE deletes the tables of a new database of that name, and those that were renamed
//   into another database.
// - CREATE DATABASE makes the backup fail if the database is gone again.
// - DROP TABLE deletes the definition of a new table of that name.
// - Converting a partitioned table to InnoDB deletes its new partitions.
//
// Source: MariaDB 11.8.10, extra/mariabackup/ddl_log.cc and sql/backup.cc.

#pragma once

#include <functional>
#include <string>
#include <string_view>

namespace skep::backup {

/// The file is at the top of the data directory.
inline constexpr const char* kDdlLogName = "ddl.log";

/// Returns whether mariadb-backup should get `line`. `exists` receives a path within the data
/// directory, which must be as it was when the backup blocked schema changes.
///
/// A dropped database needs no entry: its tables have their own, and `--prepare` removes the empty
/// directory.
bool is_needed_ddl_entry(std::string_view line,
                         const std::function<bool(const std::string&)>& exists);

}  // namespace skep::backup
