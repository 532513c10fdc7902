// Decides what is restored and read back as a trial, so that "restorable" rests on evidence.
//
// Each backup is rolled forward soon after it is made, which shows that the binlogs fit it. Once
// the next backup exists, it is rolled forward to that one, so every transaction is replayed once.
// Files can be lost at any later time, so the archive is also read again and again.
//
// All progress is in the catalog, and any node can continue.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agent/backup/catalog/catalog.h"
#include "protocol/backup/settings.h"
#include "protocol/backup/target.h"

namespace skep::backup {

/// Returns the point to which a trial rolls `backup` forward: the next backup that works, or else
/// the end of the segments that can be read.
protocol::RestoreTarget trial_target(const Catalog& catalog, const BackupRecord& backup);

struct DueReplay {
  std::string backup;
  Utc time{};
};

/// Returns the newest backup whose replay is due at `now`, or else the one that is due next. Only
/// backups of the member's release series that lead to points within `binlog.keep` are replayed.
std::optional<DueReplay> next_replay(const Catalog& catalog,
                                     const protocol::BackupSettings& settings, Utc now);

/// Returns when the archive is due to be read further, or nullopt if it never is.
std::optional<Utc> next_read_time(const Catalog& catalog, const protocol::BackupSettings& settings,
                                  Utc now);

/// Returns whether the next read starts at the beginning again. That is due once in each interval
/// between verifications, but a pass that is under way is finished first.
bool starts_new_pass(const Catalog& catalog, const protocol::BackupSettings& settings, Utc now);

/// Returns the segments that a restore to any point since `window_start` would read, and that the
/// current pass has not reached, in order. The pointers refer to `catalog`.
std::vector<const SegmentRecord*> unread_segments(const Catalog& catalog, Utc window_start);

}  // namespace skep::backup
