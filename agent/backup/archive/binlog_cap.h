// Limits the disk space of the member's binary logs. MariaDB 10.11 has no setting for that.

#pragma once

#include "common/result.h"
#include "protocol/backup/settings.h"

namespace skep::backup {

/// Purges the oldest logs as binlogs_to_purge() says: a gap in the archive is better than a full
/// disk. While it is not known where the archive ends, or how far a replica is, all logs count as
/// needed. If space is short and a replica is still reading one of them, it is disconnected.
///
/// Does nothing unless backups archive the logs. Fails if the member is not running.
Result<void> cap_local_binlogs(const protocol::BackupSettings& settings);

}  // namespace skep::backup
