// Gives mariadb-backup a FIFO in place of the member's ddl.log. See ../plan/ddl_log.h for why.

#pragma once

#include <stop_token>
#include <string>

#include "agent/backup/scratch/directory.h"

namespace skep::backup {

/// Creates the FIFO, and returns its path. Also creates an empty ddl.log in `data_directory` unless
/// there is one, because the FIFO needs a file to be mounted on.
Result<std::string> make_ddl_log_fifo(const ScratchDirectory& scratch,
                                      const std::string& data_directory);

/// Waits until a program opens `fifo`, and writes the needed entries of the ddl.log in
/// `data_directory` to it. mariadb-backup blocks schema changes until it has read them all.
/// Succeeds if it is stopped before that, since older versions do not read the file. After a
/// failure, the backup must be discarded: its reader has taken that for the end of the log.
Result<void> serve_ddl_log(const std::string& fifo, const std::string& data_directory,
                           const std::stop_token& stop);

}  // namespace skep::backup
