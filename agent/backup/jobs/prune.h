// The two jobs that remove snapshots. Both are safe to kill at any point.
//
// Both fail like decide_claim() unless the repository is this cluster's, and with
// Reason::RepositoryTampered if it has suspects. Otherwise they remember its snapshots in
// `settings.paths.spool`, as the evidence against later forgeries.

#pragma once

#include "agent/backup/repository/repository.h"
#include "protocol/backup/job.h"
#include "protocol/backup/list.h"
#include "protocol/backup/settings.h"

namespace skep::backup {

/// Removes what retention no longer keeps, and frees its space. If `request` names snapshots, it
/// only removes or accepts those, whoever owns the repository. A dry run changes nothing.
Result<protocol::PruneReport> prune(Repository& repository,
                                    const protocol::BackupSettings& settings, Utc now,
                                    const protocol::BackupJobRequest& request);

/// See forget_merged_segments().
Result<void> merge(Repository& repository, const protocol::BackupSettings& settings, Utc now);

}  // namespace skep::backup
