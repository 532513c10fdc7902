// `skep-backup serve`. See agent/backup/README.md.

#pragma once

#include <string>

#include "protocol/backup/settings.h"

namespace skep::backup {

/// Fails with Reason::BackupServiceDown if the file does not exist.
Result<protocol::BackupSettings> load_settings(const std::string& path);

/// Runs until SIGTERM, or until the bundle has been replaced and no job is running. Follows changes
/// of the file `settings_path`. Fails if another service is running.
Result<void> serve(const std::string& settings_path, protocol::BackupSettings settings);

/// Returns whether the service has written its status recently.
bool is_service_alive(const protocol::BackupPaths& paths);

}  // namespace skep::backup
