#include "agent/backup/catalog/evidence.h"

#include <algorithm>
#include <functional>

#include "agent/backup/catalog/ranges.h"
#include "common/reasons/backup.h"

namespace skep::backup {
namespace {

using IsUnaffected = std::function<bool(const BackupRecord&)>;

/// restic stores equal data once, and packs the data of many snapshots into one file. Damage to the
/// repository can therefore affect any backup that existed when it was found.
IsUnaffected made_after(Utc time) {
  return [time](const BackupRecord& backup) { return backup.time > time; };
}

/// A backup that already contains a transaction does not have to replay it.
IsUnaffected made_after_transaction(const BackupRecord& failed, const ReplayRecord& replay) {
  return [&failed, &replay](const BackupRecord& backup) {
    if (backup.time <= failed.time) return false;
    const bool is_of_other_timeline = backup.position.uuid != failed.position.uuid;
    const bool contains_transaction = sequence_of(backup.gtid) > replay.reached;
    const bool is_newer_than_replay = backup.time > replay.snapshot.time;
    return is_of_other_timeline || contains_transaction || is_newer_than_replay;
  };
}

void add_unless_closed(const Catalog& catalog, protocol::ListedFailure failure,
                       const IsUnaffected& is_unaffected,
                       std::vector<protocol::ListedFailure>& failures) {
  for (const BackupRecord& backup : catalog.backups) {
    if (!is_unaffected(backup) || catalog.is_misdated(backup)) continue;
    failure.has_new_backup = true;
    if (catalog.verified(backup) && catalog.last_verification(backup)->snapshot.time > failure.time)
      return;
  }
  failures.push_back(std::move(failure));
}

}  // namespace

bool is_damaged(const Catalog& catalog, const SegmentRecord& segment) {
  return !catalog.readings.empty() &&
         std::ranges::binary_search(catalog.readings.back().damaged, segment.snapshot.id);
}

const ReplayRecord* furthest_replay(const Catalog& catalog, const BackupRecord& backup) {
  const std::string id = backup.id();
  const ReplayRecord* furthest = nullptr;
  for (const ReplayRecord& replay : catalog.replays) {
    if (replay.backup != id || !replay.passed) continue;
    if (furthest == nullptr || replay.reached >= furthest->reached) furthest = &replay;
  }
  return furthest;
}

const ReplayRecord* failed_replay(const Catalog& catalog, const BackupRecord& backup) {
  const std::string id = backup.id();
  const ReplayRecord* failure = nullptr;
  for (const ReplayRecord& replay : catalog.replays) {
    if (replay.backup != id) continue;
    if (!replay.passed) {
      failure = &replay;
    } else if (failure != nullptr && replay.reached > failure->reached) {
      failure = nullptr;
    }
  }
  return failure;
}

std::vector<protocol::ListedFailure> open_failures(const Catalog& catalog) {
  std::vector<protocol::ListedFailure> failures;
  for (const BackupRecord& backup : catalog.backups) {
    if (catalog.failed_verification(backup)) {
      const VerificationRecord& record = *catalog.last_verification(backup);
      const Utc found = record.snapshot.time;
      const bool in_repository = record.reason == Reason::RepositoryCorrupted;
      add_unless_closed(catalog,
                        {in_repository ? Reason::RepositoryCorrupted : Reason::BackupDamaged, found,
                         backup.id(), record.message},
                        made_after(in_repository ? found : backup.time), failures);
    } else if (const ReplayRecord* replay = failed_replay(catalog, backup)) {
      add_unless_closed(catalog,
                        {Reason::ReplayFailed, replay->snapshot.time, backup.id(), replay->message},
                        made_after_transaction(backup, *replay), failures);
    }
  }
  if (!catalog.readings.empty() && !catalog.readings.back().damaged.empty()) {
    const ReadingRecord& reading = catalog.readings.back();
    add_unless_closed(catalog,
                      {Reason::BinlogArchiveDamaged, reading.damage_time, "", reading.message},
                      made_after(reading.damage_time), failures);
  }
  std::ranges::stable_sort(failures, {}, &protocol::ListedFailure::time);
  return failures;
}

std::vector<SnapshotId> superseded_evidence(const Catalog& catalog) {
  std::vector<SnapshotId> superseded;
  for (const ReplayRecord& replay : catalog.replays) {
    const BackupRecord* backup = catalog.find_backup(replay.backup);
    const bool counts = backup != nullptr && (&replay == furthest_replay(catalog, *backup) ||
                                              &replay == failed_replay(catalog, *backup));
    if (!counts) superseded.push_back(replay.snapshot.id);
  }
  for (std::size_t i = 0; i + 1 < catalog.readings.size(); ++i) {
    superseded.push_back(catalog.readings[i].snapshot.id);
  }
  return superseded;
}

}  // namespace skep::backup
