// The Repository that runs the bundled restic.

#pragma once

#include <memory>

#include "agent/backup/repository/repository.h"
#include "agent/backup/restic/setup.h"
#include "protocol/backup/settings.h"

namespace skep::backup {

/// Prepares the cache directory, but does not contact the repository. Uploads and downloads
/// may overlap. The process must ignore SIGPIPE. Fails with Reason::SshClientMissing.
/// `outage_limit` and `on_busy` are as in ResticSetup. The limit must not exceed kLongOutageLimit.
Result<std::unique_ptr<Repository>> open_repository(const protocol::BackupSettings& settings,
                                                    Duration outage_limit = {},
                                                    ResticCache cache = ResticCache::Shared,
                                                    std::function<void()> on_busy = {});

}  // namespace skep::backup
