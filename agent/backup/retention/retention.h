// Decides what pruning removes.

#pragma once

#include <set>
#include <vector>

#include "agent/backup/catalog/catalog.h"
#include "protocol/backup/list.h"
#include "protocol/backup/settings.h"

namespace skep::backup {

struct RetentionPlan {
  protocol::PruneReport report;
  std::vector<SnapshotId> snapshots;  // To be removed, in any order.

  /// Adds the snapshots `ids` to both members, so that nothing is removed without being reported.
  void remove(const Catalog& catalog, const std::set<SnapshotId>& ids, const char* cause);
  bool empty() const { return snapshots.empty(); }
};

/// Applies `settings.backup.keep` to all timelines together. Days, weeks (from Monday) and months
/// are in UTC, and count only if they have a backup. Whatever the settings say, these are kept:
///
/// - The newest backup and the last verified one, with all binlogs after them.
/// - The backups and binlogs that are needed to restore any point within `keep.binlogs` of now.
/// - A backup that failed verification, until a later one has passed. It counts for no other rule.
/// - A backup that is dated after now, which is confirmed_time(`clock`). It counts for no rule.
///
/// In an append-only repository, the rules count intervals of the schedule instead of backups, so
/// that nothing expires earlier because of what a node has appended.
RetentionPlan plan_retention(const Catalog& catalog, const protocol::BackupSettings& settings,
                             Utc clock);

}  // namespace skep::backup
