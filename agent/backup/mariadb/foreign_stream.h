// The checks of a mariadb-backup stream that Skep has not made. Pure.

#pragma once

#include <string>
#include <string_view>

#include "common/result.h"

namespace skep::backup {

/// Returns a refusal with Reason::ImportSourceIncompatible.
Error unusable_stream(std::string problem, std::string fix);

/// Fails unless a file of the stream stays within the data directory, and is not compressed.
Result<void> check_stream_path(std::string_view path);

/// Fails unless mariadb_backup_info describes a full backup of a server with that release series.
Result<void> check_backup_info(std::string_view text, const std::string& series);

/// Returns those lines of backup-my.cnf that describe the format of the data. Its other options
/// could name any file or plugin.
std::string format_options(std::string_view backup_options);

}  // namespace skep::backup
