// Turns a restore target into a backup and the exact transactions to replay on it.

#pragma once

#include <string>
#include <vector>

#include "agent/backup/repository/repository.h"
#include "protocol/backup/target.h"

namespace skep::backup {

struct RestorePlan {
  BackupRecord backup;
  std::vector<SegmentRecord> segments;  // In order. Empty if there is nothing to replay.
  std::string gtid;                     // Of the last transaction. Empty without binlogs.
  Utc time{};  // Of that transaction, or of the backup if there is nothing to replay.

  Bytes binlog_size() const;
};

/// Reads the first and the last segment to confirm the plan. Fails like choose_backups(), like the
/// repository, or with Reason::BinlogArchiveMismatch.
Result<RestorePlan> resolve_target(Repository& repository, const Catalog& catalog,
                                   const protocol::RestoreTarget& target);

/// Returns what `skep-backup resolve` prints.
protocol::ResolvedTarget describe_plan(const Catalog& catalog, const RestorePlan& plan);

}  // namespace skep::backup
