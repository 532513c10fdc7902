#include "agent/backup/schedule/trials.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <tuple>

#include "agent/backup/catalog/evidence.h"
#include "agent/backup/catalog/ranges.h"

namespace skep::backup {
namespace {

/// By then the archive has the transactions that were under way during the backup.
constexpr Duration kReplayDelay = std::chrono::minutes(2);
/// How often the segments that are new since the last read are read.
constexpr Duration kTimeBetweenReads = std::chrono::hours(1);

bool is_from_future(Utc time, Utc now) {
  return time > now + kMaxClockDifference;
}

/// Returns whether replays of earlier backups can end at `backup`.
///
/// If it cannot be rolled forward, the backup before it is tried on the same transaction, and may
/// cover the same points. If that one fails there too, the fault lies with the transaction, and
/// trying ever older backups would only waste time.
bool takes_over(const Catalog& catalog, const BackupRecord& backup) {
  if (backup.fingerprint.empty() || catalog.failed_verification(backup)) return false;
  const ReplayRecord* failure = failed_replay(catalog, backup);
  return failure == nullptr || std::ranges::any_of(catalog.backups, [&](const BackupRecord& other) {
           const ReplayRecord* its = failed_replay(catalog, other);
           return its != nullptr && its != failure && its->reached == failure->reached;
         });
}

const BackupRecord* successor_of(const Catalog& catalog, const BackupRecord& backup) {
  const auto found = std::ranges::find_if(catalog.backups, [&](const BackupRecord& later) {
    return later.rank() > backup.rank() && takes_over(catalog, later);
  });
  return found == catalog.backups.end() ? nullptr : &*found;
}

/// Returns whether `backup` is the one from which some point since `window_start` is restored.
bool leads_into_window(const Catalog& catalog, const BackupRecord& backup, Utc window_start) {
  if (backup.fingerprint.empty() || catalog.failed_verification(backup)) return false;
  const BackupRecord* successor = successor_of(catalog, backup);
  return (successor == nullptr || successor->time > window_start) &&
         range_of(catalog, backup).to >= window_start;
}

std::optional<Utc> replay_time(const Catalog& catalog, const BackupRecord& backup,
                               Duration verify_interval, Utc now) {
  if (failed_replay(catalog, backup) != nullptr) return std::nullopt;
  // A backup from a clock that was ahead does not wait until its time has come.
  const auto soon_after = [&](const BackupRecord& made) {
    return is_from_future(made.time, now) ? now
                                          : made.time + std::min(kReplayDelay, verify_interval);
  };
  const ReplayRecord* furthest = furthest_replay(catalog, backup);
  if (furthest == nullptr) return soon_after(backup);
  if (furthest->reached >= sequence_of(trial_target(catalog, backup).to_gtid)) return std::nullopt;
  if (const BackupRecord* successor = successor_of(catalog, backup)) return soon_after(*successor);
  // The next backup may be far off, or none may be scheduled.
  return std::min(furthest->snapshot.time, now) + verify_interval;
}

}  // namespace

protocol::RestoreTarget trial_target(const Catalog& catalog, const BackupRecord& backup) {
  if (backup.fingerprint.empty()) return {.backup = backup.id()};
  const protocol::ListedRange range = range_of(catalog, backup, Segments::Undamaged);
  const BackupRecord* successor = successor_of(catalog, backup);
  const bool leads_to_successor = successor != nullptr &&
                                  successor->position.uuid == backup.position.uuid &&
                                  sequence_of(successor->gtid) >= sequence_of(range.from_gtid) &&
                                  sequence_of(successor->gtid) <= sequence_of(range.to_gtid);
  return {.backup = backup.id(), .to_gtid = leads_to_successor ? successor->gtid : range.to_gtid};
}

std::optional<DueReplay> next_replay(const Catalog& catalog,
                                     const protocol::BackupSettings& settings, Utc now) {
  const Duration interval = settings.backup.schedule.verify_interval;
  if (!settings.backup.replays || interval <= Duration{0}) return std::nullopt;
  const Utc window_start = now - settings.backup.keep.binlogs;
  std::optional<DueReplay> next;
  for (const BackupRecord& backup : catalog.backups | std::views::reverse) {
    if (backup.series != settings.server.series) continue;
    if (!leads_into_window(catalog, backup, window_start)) continue;
    const auto time = replay_time(catalog, backup, interval, now);
    if (time && (!next || *time < next->time)) next = {backup.id(), *time};
    if (next && next->time <= now) break;
  }
  // A backlog is not overdue for as long as it is being worked off.
  for (const ReplayRecord& replay : catalog.replays) {
    if (next && replay.snapshot.time <= now)
      next->time = std::max(next->time, replay.snapshot.time);
  }
  return next;
}

std::optional<Utc> next_read_time(const Catalog& catalog, const protocol::BackupSettings& settings,
                                  Utc now) {
  const Duration interval = std::min(kTimeBetweenReads, settings.backup.schedule.verify_interval);
  if (interval <= Duration{0} || catalog.segments.empty()) return std::nullopt;
  if (catalog.readings.empty() || is_from_future(catalog.readings.back().snapshot.time, now)) {
    const auto uploaded = [](const SegmentRecord& segment) { return segment.snapshot.time; };
    return uploaded(std::ranges::min(catalog.segments, {}, uploaded)) + interval;
  }
  const ReadingRecord& last = catalog.readings.back();
  return last.snapshot.time + (last.has_more ? Duration{0} : interval);
}

bool starts_new_pass(const Catalog& catalog, const protocol::BackupSettings& settings, Utc now) {
  if (catalog.readings.empty()) return true;
  const ReadingRecord& last = catalog.readings.back();
  if (is_from_future(last.pass, now)) return true;
  return last.finished_pass == last.pass &&
         now >= last.pass + settings.backup.schedule.verify_interval;
}

std::vector<const SegmentRecord*> unread_segments(const Catalog& catalog, Utc window_start) {
  const ReadingRecord reading =
      catalog.readings.empty() ? ReadingRecord{} : catalog.readings.back();
  std::map<std::tuple<Utc, std::uint64_t, SnapshotId>, const SegmentRecord*> ordered;
  for (const BackupRecord& backup : catalog.backups) {
    if (!leads_into_window(catalog, backup, window_start)) continue;
    for (const SegmentRecord* segment : segments_after(catalog, backup, Segments::Undamaged)) {
      if (std::tie(segment->chain, segment->last) > std::tie(reading.chain, reading.sequence))
        ordered[{segment->chain, segment->last, segment->snapshot.id}] = segment;
    }
  }
  std::vector<const SegmentRecord*> unread;
  unread.reserve(ordered.size());
  for (const auto& [position, segment] : ordered) unread.push_back(segment);
  return unread;
}

}  // namespace skep::backup
