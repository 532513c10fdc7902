#include "agent/backup/plan/retention.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "agent/backup/plan/evidence.h"
#include "agent/backup/plan/ranges.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

constexpr std::size_t kKeptStates = 10;
/// A stream is incomplete until its record follows.
constexpr Duration kIncompleteGracePeriod = std::chrono::days(2);

using NewestFirst = std::vector<const BackupRecord*>;

struct KeptBackup {
  std::vector<std::string> rules;
  bool with_binlogs = false;
};
using KeptBackups = std::map<const BackupRecord*, KeptBackup>;

void keep_with_binlogs(KeptBackup& backup, const char* rule) {
  backup.rules.emplace_back(rule);
  backup.with_binlogs = true;
}

void keep_by_calendar(const NewestFirst& usable, const protocol::BackupRetention& keep,
                      KeptBackups& kept) {
  using namespace std::chrono;
  const auto keep_newest_per = [&](const char* rule, std::uint32_t count, auto period_of) {
    std::set<decltype(period_of(Utc{}))> periods;
    for (const BackupRecord* backup : usable) {
      if (periods.size() < count && periods.insert(period_of(backup->time)).second) {
        kept[backup].rules.emplace_back(rule);
      }
    }
  };
  for (std::size_t i = 0; i < usable.size() && i < keep.last; ++i) {
    kept[usable[i]].rules.emplace_back("last");
  }
  keep_newest_per("daily", keep.daily, [](Utc time) { return floor<days>(time); });
  keep_newest_per("weekly", keep.weekly,
                  [](Utc time) { return floor<weeks>(time + (Thursday - Monday)); });
  keep_newest_per("monthly", keep.monthly, [](Utc time) {
    const year_month_day date(floor<days>(time));
    return date.year() / date.month();
  });
}

/// Of the backups that lead to the same segment, the last one before `window_start` is enough, or
/// else the first one.
void keep_for_point_in_time(const Catalog& catalog, const NewestFirst& usable, Utc window_start,
                            KeptBackups& kept) {
  std::map<const SegmentRecord*, const BackupRecord*> base_by_end;
  for (const BackupRecord* backup : usable) {
    const auto segments = segments_after(catalog, *backup);
    if (segments.empty() || segments.back()->last_time < window_start) continue;
    const BackupRecord*& base = base_by_end[segments.back()];
    if (base == nullptr || base->time > window_start) base = backup;
  }
  for (const auto& [end, base] : base_by_end) keep_with_binlogs(kept[base], "binlog.keep");
}

/// Where damage or a failed replay has cut a range short, the backup that starts the next one is
/// needed too, although the archive seems to lead past it.
void keep_starts_of_ranges(const Catalog& catalog, const NewestFirst& usable, Utc window_start,
                           KeptBackups& kept) {
  const auto is_contradicted = [&](const BackupRecord* backup) {
    return restorable_range(catalog, *backup).to_gtid != range_of(catalog, *backup).to_gtid;
  };
  if (std::ranges::none_of(usable, is_contradicted)) return;
  std::map<std::string, const BackupRecord*> base_by_end;
  for (const BackupRecord* backup : usable) {
    const protocol::ListedRange range = restorable_range(catalog, *backup);
    if (range.to_gtid == range.from_gtid || range.to < window_start) continue;
    const BackupRecord*& base = base_by_end[range.timeline + range.to_gtid];
    if (base == nullptr || base->time > window_start) base = backup;
  }
  for (const auto& [end, base] : base_by_end) {
    if (!contains(kept[base].rules, "binlog.keep")) keep_with_binlogs(kept[base], "binlog.keep");
  }
}

KeptBackups choose_kept_backups(const Catalog& catalog, const protocol::BackupSettings& settings,
                                Utc window_start) {
  KeptBackups kept;
  NewestFirst usable;
  bool has_verified = false;
  bool has_current = false;  // A wrong clock can make an earlier timeline look newer.
  for (auto backup = catalog.backups.rbegin(); backup != catalog.backups.rend(); ++backup) {
    if (catalog.failed_verification(*backup)) {
      if (!has_verified) keep_with_binlogs(kept[&*backup], "no later one is verified");
      continue;
    }
    const bool current = backup->position.uuid == settings.state_uuid;
    if (usable.empty() || (current && !has_current)) keep_with_binlogs(kept[&*backup], "newest");
    const bool verified = catalog.verified(*backup);
    if (verified && !has_verified) keep_with_binlogs(kept[&*backup], "last verified");
    has_current = has_current || current;
    has_verified = has_verified || verified;
    usable.push_back(&*backup);
  }
  keep_by_calendar(usable, settings.backup.keep, kept);
  keep_for_point_in_time(catalog, usable, window_start, kept);
  keep_starts_of_ranges(catalog, usable, window_start, kept);
  return kept;
}

std::vector<SnapshotId> expired_segments(const Catalog& catalog, const KeptBackups& kept,
                                         std::string_view timeline, Utc window_start) {
  std::vector<const SegmentRecord*> needed_from;
  if (const SegmentRecord* end = archive_end(catalog, timeline)) needed_from.push_back(end);
  for (const auto& [backup, keep] : kept) {
    if (!keep.with_binlogs) continue;
    const auto segments = segments_after(catalog, *backup);
    if (!segments.empty()) needed_from.push_back(segments.front());
  }
  std::vector<SnapshotId> expired;
  for (const SegmentRecord& segment : catalog.segments) {
    const bool needed = std::ranges::any_of(needed_from, [&](const SegmentRecord* start) {
      return segment.timeline == start->timeline && segment.chain == start->chain &&
             segment.last >= start->first;
    });
    if (!needed && segment.last_time < window_start) expired.push_back(segment.snapshot.id);
  }
  return expired;
}

}  // namespace

RetentionPlan plan_retention(const Catalog& catalog, const protocol::BackupSettings& settings,
                             Utc now) {
  const Utc window_start = now - settings.backup.keep.binlogs;
  const KeptBackups kept = choose_kept_backups(catalog, settings, window_start);
  RetentionPlan plan{.snapshots =
                         expired_segments(catalog, kept, settings.state_uuid, window_start)};
  plan.report.segments = plan.snapshots.size();
  for (const BackupRecord& backup : catalog.backups) {
    plan.report.backups.push_back({.id = backup.id(), .time = backup.time});
    if (kept.contains(&backup)) {
      plan.report.backups.back().kept_as = kept.at(&backup).rules;
    } else {
      plan.snapshots.insert(plan.snapshots.end(), {backup.snapshot.id, backup.stream.id});
    }
  }
  // A verification outlives its backup by one run. Otherwise an interrupted run could make a
  // backup that has failed look usable.
  for (const VerificationRecord& verification : catalog.verifications) {
    const BackupRecord* backup = catalog.find_backup(verification.backup);
    if (backup == nullptr || catalog.last_verification(*backup) != &verification) {
      plan.snapshots.push_back(verification.snapshot.id);
    }
  }
  std::ranges::copy(superseded_evidence(catalog), std::back_inserter(plan.snapshots));
  for (std::size_t i = 0; i + kKeptStates < catalog.states.size(); ++i) {
    plan.snapshots.push_back(catalog.states[i].snapshot.id);
  }
  // A gap hides segments, and keeps the archiver from continuing after an earlier backup.
  for (const GapRecord& gap : catalog.gaps) {
    const bool is_closed = !catalog.backups.empty() && closes_gap(catalog.backups.back(), gap);
    if (is_closed && catalog.incomplete.empty()) plan.snapshots.push_back(gap.snapshot.id);
  }
  for (const Snapshot& snapshot : catalog.incomplete) {
    if (snapshot.time < now - kIncompleteGracePeriod) plan.snapshots.push_back(snapshot.id);
  }
  return plan;
}

}  // namespace skep::backup
