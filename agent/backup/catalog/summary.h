// Derives from the catalog what the cluster's timeline has, and what is due next. The schedule has
// no other state, so any node can continue it.

#pragma once

#include "protocol/backup/settings.h"
#include "protocol/backup/status.h"

namespace skep::backup {

/// Returns the first scheduled time that is later than `time`. The interval must be positive.
Utc next_scheduled_time(const protocol::BackupSchedule& schedule, Utc time);

/// Returns whether the timeline has no backup of the member's release series, or, if `archiving`,
/// none from which binlogs can be replayed. Backups from before the last resync do not count.
bool needs_first_backup(const protocol::BackupList& list, const protocol::BackupSettings& settings,
                        bool archiving);

/// A backup is due at the first scheduled time after the last one, so missed ones are made up for
/// once. A verification is due one interval after the last, and only for a backup that has none. A
/// failure calls for a new backup, and then for its verification.
///
/// A gap that no member can continue is not in the catalog, and is left to the caller. So are the
/// times of trials.
protocol::RepositorySummary summarize_repository(const protocol::BackupList& list,
                                                 const protocol::BackupSettings& settings, Utc now);

}  // namespace skep::backup
