// Explains why one of MariaDB's programs failed.

#pragma once

#include <optional>
#include <string_view>

#include "common/result.h"

namespace skep::backup {

/// `status` is the shell's exit status, or nullopt if the container ended first. `log` is the end
/// of the program's error output. The code is Code::Invalid if the program rejected its input, and
/// Code::Unavailable if it was killed or lacked resources.
Error tool_error(std::string_view program, std::optional<int> status, std::string_view log);

/// Adds the cause and the remedy to a tool_error() of `mariadb-backup --backup`.
Error explain_backup_failure(Error error);

/// Returns an error with Reason::BackupDamaged.
Error damaged_backup(std::string message, std::vector<std::string> evidence = {});

/// Turns a tool_error() into damaged_backup() if the program rejected its input, which was the
/// backup. Returns any other error unchanged.
Error blame_backup(Error error);

}  // namespace skep::backup
