// Keeps mariadb-backup from damaging its copy with the entries of the server's ddl.log.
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
// A backup hides such entries from mariadb-backup. That takes a mount, which a donor cannot make,
// so the joiner of an SST ignores the removals that they cause.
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

/// Returns whether a joiner should remove `path` from its copy when the donor's stream says so.
/// `path` is "DATABASE", "DATABASE/FILE", or "DATABASE/TABLE#P#*" for all partitions.
///
/// Only the data files of Aria, MyISAM and the like can be left over from a dropped table. Every
/// other removal can hit final files. Ignoring them costs at most the unused files of old
/// partitions of such a table.
bool is_needed_removal(std::string_view path);

}  // namespace skep::backup
