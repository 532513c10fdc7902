// The playground's default backup repository: restic's REST server, on the directory `backups`
// beside skep.yaml. It is outside the machines and the state directory, so it survives their loss.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/result.h"
#include "coordinator/providers/local/driver.h"
#include "coordinator/providers/machine_control.h"

namespace skep::coordinator::local {

/// Returns the server's login. The first call generates it, and writes the server's password file.
Result<BackupServer> ensure_backup_login(const StatePaths& paths);

/// Returns the location of the repository as machines reach it, in restic's notation.
std::string backup_server_url(const EnvironmentRecord& environment);

std::vector<std::string> backup_server_argv(const DriverContext& context,
                                            const std::string& address);
/// Returns whether the server `argv` was started before backup.prune was set, or removed.
bool has_other_delete_setting(const DriverContext& context, const std::vector<std::string>& argv);
bool is_backup_server(const std::vector<std::string>& argv, const std::string& address,
                      std::uint16_t port);

}  // namespace skep::coordinator::local
