// Runs MariaDB's programs as the user mysql. `data` is the path of the data directory.

#pragma once

#include <string>
#include <vector>

#include "agent/datadir/start_action.h"

namespace skep::agent::db_start {

/// Returns the release series of mariadbd, such as "11.8", or "" if it does not print one.
std::string server_series();

/// Returns whether the image has the programs with which the SST script encrypts rsync.
bool can_encrypt_rsync();

/// Returns the position that InnoDB has stored (galera.md 2.2). Exits with RecoveryFailed or
/// DiskFull otherwise. `binary_log` overrides log_bin, unless it is empty.
protocol::Position recover_position(const std::string& data, const std::string& binary_log);

/// Creates the system tables and loads the image's time zones. Exits with InstallFailed on an
/// error.
void install_database(const std::string& data);

/// Replaces this process with mariadbd, whose release series is `series`. `arguments` come last, as
/// in the official image.
[[noreturn]] void exec_server(const std::string& data, const datadir::Launch& launch,
                              const std::string& series, const std::vector<std::string>& arguments);

}  // namespace skep::agent::db_start
