// The Repository that runs the bundled restic.

#pragma once

#include <memory>

#include "agent/backup/repository/repository.h"
#include "protocol/backup/settings.h"

namespace skep::backup {

/// Prepares the cache directory, but does not contact the repository. Calls on the result may
/// overlap. The process must ignore SIGPIPE. Fails with Reason::SshClientMissing.
Result<std::unique_ptr<Repository>> open_repository(const protocol::BackupSettings& settings);

}  // namespace skep::backup
