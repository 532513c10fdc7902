// The prune job: removes what retention no longer keeps, and frees its space.

#pragma once

#include "agent/backup/repository/repository.h"
#include "protocol/backup/list.h"
#include "protocol/backup/settings.h"

namespace skep::backup {

/// Fails like decide_claim() unless the repository is this cluster's. It is safe to kill at any
/// point. It disregards `append_only`, so that an operator can prune while the server allows it.
Result<protocol::PruneReport> prune(Repository& repository,
                                    const protocol::BackupSettings& settings, Utc now,
                                    bool dry_run);

}  // namespace skep::backup
