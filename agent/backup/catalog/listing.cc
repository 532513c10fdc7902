#include "agent/backup/catalog/listing.h"

#include "agent/backup/catalog/evidence.h"
#include "agent/backup/catalog/ranges.h"

namespace skep::backup {
namespace {

std::optional<protocol::ListedReplay> list_replay(const Catalog& catalog,
                                                  const BackupRecord& backup) {
  const ReplayRecord* replay = failed_replay(catalog, backup);
  if (replay == nullptr) replay = furthest_replay(catalog, backup);
  if (replay == nullptr) return std::nullopt;
  return {{.time = replay->snapshot.time,
           .passed = replay->passed,
           .to = replay->reached_time,
           .to_gtid = gtid_after(backup, replay->reached),
           .message = replay->message}};
}

std::optional<protocol::ListedVerification> list_verification(const Catalog& catalog,
                                                              const BackupRecord& backup) {
  const ReplayRecord* failure = failed_replay(catalog, backup);
  if (failure != nullptr && !catalog.failed_verification(backup))
    return {{failure->snapshot.time, false, failure->message}};
  const VerificationRecord* last = catalog.last_verification(backup);
  if (last == nullptr) return std::nullopt;
  return {{last->snapshot.time, last->passed, last->message}};
}

}  // namespace

protocol::BackupList list_backups(const Catalog& catalog) {
  protocol::BackupList list{.ranges = restorable_ranges(catalog),
                            .failures = open_failures(catalog)};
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
                            .stored = backup.stream.stored,
                            .verification = list_verification(catalog, backup),
                            .replay = list_replay(catalog, backup),
                            .resync = backup.resync});
  }
  for (const SegmentRecord* segment : essential_segments(catalog)) {
    list.binlog_size.count += segment->snapshot.size.count;
  }
  if (!catalog.states.empty()) list.state_time = catalog.states.back().time;
  if (!catalog.readings.empty() && catalog.readings.back().finished_pass != Utc{})
    list.read_time = catalog.readings.back().finished_pass;
  return list;
}

}  // namespace skep::backup
