#include "agent/backup/plan/listing.h"

#include "agent/backup/plan/ranges.h"

namespace skep::backup {

protocol::BackupList list_backups(const Catalog& catalog) {
  protocol::BackupList list{.ranges = restorable_ranges(catalog)};
  if (const OwnerRecord* owner = catalog.owner()) {
    list.owner_name = owner->cluster_name;
    list.owner = owner->cluster;
  }
  for (const BackupRecord& backup : catalog.backups) {
    list.backups.push_back({.id = backup.id(),
                            .time = backup.time,
                            .node = backup.stream.node,
                            .timeline = backup.position.uuid,
                            .gtid = backup.gtid,
                            .series = backup.series,
                            .size = backup.stream.size,
                            .stored = backup.stream.stored});
    if (const VerificationRecord* last = catalog.last_verification(backup)) {
      list.backups.back().verification = {last->snapshot.time, last->passed, last->message};
    }
  }
  for (const SegmentRecord* segment : essential_segments(catalog)) {
    list.binlog_size.count += segment->snapshot.size.count;
  }
  if (!catalog.states.empty()) list.state_time = catalog.states.back().time;
  return list;
}

}  // namespace skep::backup
