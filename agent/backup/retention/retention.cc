#include "agent/backup/retention/retention.h"

#include <algorithm>
#include <array>
#include <map>
#include <ranges>
#include <set>
#include <string>

#include "agent/backup/catalog/evidence.h"
#include "agent/backup/catalog/ranges.h"
#include "agent/backup/catalog/summary.h"
#include "agent/backup/restic/snapshot_tags.h"
#include "agent/backup/retention/clock.h"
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

bool is_in_future(const BackupRecord& backup, Utc now) {
  return backup.time > now + kMaxClockDifference;
}

/// Applies `daily`, `weekly` and `monthly` to times that come newest first.
class CalendarRules {
 public:
  explicit CalendarRules(const protocol::BackupRetention& keep)
      : limits_{keep.daily, keep.weekly, keep.monthly} {}

  /// Returns the rules that keep a backup of `time`, given the times that were counted so far.
  std::vector<std::string> keeping(Utc time) const {
    std::vector<std::string> rules;
    const auto periods = periods_of(time);
    for (std::size_t i = 0; i < kNames.size(); ++i) {
      const bool is_open = counted_[i].size() < limits_[i] && !counted_[i].contains(periods[i]);
      if (is_open) rules.emplace_back(kNames[i]);
    }
    return rules;
  }

  void count(Utc time) {
    const auto periods = periods_of(time);
    for (std::size_t i = 0; i < kNames.size(); ++i) counted_[i].insert(periods[i]);
  }

 private:
  static constexpr std::array kNames{"daily", "weekly", "monthly"};

  /// Returns the first day of each period that contains `time`.
  static std::array<std::chrono::sys_days, 3> periods_of(Utc time) {
    using namespace std::chrono;
    const sys_days day = floor<days>(time);
    const year_month_day date(day);
    return {day, day - (weekday(day) - Monday), sys_days(date.year() / date.month() / 1)};
  }

  std::array<std::uint32_t, 3> limits_;
  std::array<std::set<std::chrono::sys_days>, 3> counted_{};
};

void keep_by_calendar(NewestFirst usable, const protocol::BackupRetention& keep,
                      KeptBackups& kept) {
  for (std::size_t i = 0; i < usable.size() && i < keep.last; ++i) {
    kept[usable[i]].rules.emplace_back("last");
  }
  std::ranges::stable_sort(usable, std::greater{}, &BackupRecord::time);
  CalendarRules calendar(keep);
  for (const BackupRecord* backup : usable) {
    for (const std::string& rule : calendar.keeping(backup->time)) {
      kept[backup].rules.push_back(rule);
    }
    calendar.count(backup->time);
  }
}

/// Of the backups that lead to the same segment, the last one before `window_start` is enough, or
/// else the first one.
void keep_for_point_in_time(const Catalog& catalog, const NewestFirst& usable, Utc window_start,
                            KeptBackups& kept) {
  struct Base {
    const BackupRecord* backup = nullptr;
    Utc time = Utc::max();
  };
  std::map<const SegmentRecord*, Base> base_by_end;
  for (const BackupRecord* backup : usable) {
    const auto segments = segments_after(catalog, *backup);
    if (segments.empty() || segments.back()->last_time < window_start) continue;
    // A backup from a clock that was behind is not older than the binlogs before it.
    const Utc time = std::max(data_time(catalog, *backup), segments.front()->first_time);
    const bool is_misdated = time > backup->time && backup->rank() > backup->time;
    Base& base = base_by_end[segments.back()];
    if (base.time > window_start) base = {backup, is_misdated ? time : backup->time};
  }
  for (const auto& [end, base] : base_by_end) keep_with_binlogs(kept[base.backup], "binlog.keep");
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
                                Utc now) {
  KeptBackups kept;
  NewestFirst usable;
  bool has_verified = false;
  bool has_current = false;  // A wrong clock can make an earlier timeline look newer.
  for (auto backup = catalog.backups.rbegin(); backup != catalog.backups.rend(); ++backup) {
    if (is_in_future(*backup, now)) continue;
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
  const Utc window_start = now - settings.backup.keep.binlogs;
  keep_for_point_in_time(catalog, usable, window_start, kept);
  keep_starts_of_ranges(catalog, usable, window_start, kept);
  return kept;
}

/// The backups of one interval of the schedule.
struct Interval {
  std::vector<const BackupRecord*> backups;
  std::set<const BackupRecord*> passed;  // Those that have ever passed a verification.
  bool has_failure = false;
};

/// Returns the intervals by their start, newest first.
auto group_by_interval(const Catalog& catalog, const protocol::BackupSchedule& schedule, Utc now) {
  std::set<std::pair<std::string, bool>> outcomes;
  for (const VerificationRecord& each : catalog.verifications) {
    outcomes.emplace(each.backup, each.passed);
  }
  std::map<Utc, Interval, std::greater<>> intervals;
  for (const BackupRecord& backup : catalog.backups) {
    if (is_in_future(backup, now)) continue;
    const auto had = [&](bool passed) {
      return outcomes.contains({backup.stream.short_id(), passed}) ||
             outcomes.contains({backup.id(), passed});
    };
    Interval& interval = intervals[next_scheduled_time(schedule, backup.time) - schedule.interval];
    interval.backups.push_back(&backup);
    if (had(true)) interval.passed.insert(&backup);
    interval.has_failure = interval.has_failure || had(false);
  }
  return intervals;
}

/// Backups and verifications that are made by hand count as if they had the default schedule.
protocol::BackupSchedule with_default_intervals(protocol::BackupSchedule schedule) {
  const protocol::BackupSchedule defaults;
  if (schedule.interval <= Duration{0}) schedule.interval = defaults.interval;
  if (schedule.verify_interval <= Duration{0}) schedule.verify_interval = defaults.verify_interval;
  return schedule;
}

/// Like choose_kept_backups(), for a repository in which any record may be forged.
///
/// A backup expires only through later intervals of the schedule, never through other backups of
/// its own. The cluster fills each interval anyway, so a forged backup adds none, and only the
/// pruner's clock does. A failure merely keeps its interval from counting, which keeps more.
KeptBackups choose_kept_intervals(const Catalog& catalog, const protocol::BackupSettings& settings,
                                  Utc now) {
  const protocol::BackupRetention& keep = settings.backup.keep;
  const protocol::BackupSchedule schedule = with_default_intervals(settings.backup.schedule);
  KeptBackups kept;
  CalendarRules calendar(keep);
  std::uint32_t counted = 0;
  bool has_base = false;  // An interval that ended before the window of `keep.binlogs` has counted.
  std::optional<Utc> last_verified;
  for (const auto& [start, interval] : group_by_interval(catalog, schedule, now)) {
    KeptBackup common{.rules = calendar.keeping(start)};
    if (counted < keep.last) common.rules.insert(common.rules.begin(), "last");
    if (!has_base) keep_with_binlogs(common, "binlog.keep");
    // A forged verification must not take over before the next real one is due.
    const bool needs_verified = !last_verified || *last_verified - start < schedule.verify_interval;
    for (const BackupRecord* backup : interval.backups) {
      if (!common.rules.empty()) kept[backup] = common;
      if (needs_verified && interval.passed.contains(backup)) {
        keep_with_binlogs(kept[backup], "last verified");
      }
    }
    if (interval.has_failure) continue;
    ++counted;
    calendar.count(start);
    has_base = has_base || start + schedule.interval <= now - keep.binlogs;
    if (!last_verified && !interval.passed.empty()) last_verified = start;
  }
  return kept;
}

/// A wrong clock may have dated the newest backup at any time.
void keep_misdated(const Catalog& catalog, Utc now, KeptBackups& kept) {
  for (const BackupRecord& backup : catalog.backups) {
    if (is_in_future(backup, now)) kept[&backup].rules.emplace_back("its time is unconfirmed");
  }
  if (catalog.backups.empty()) return;
  KeptBackup& newest = kept[&catalog.backups.back()];
  if (newest.rules.empty()) newest.rules.emplace_back("newest");
  newest.with_binlogs = true;
}

/// Returns the time from which an append-only repository keeps all segments. Which of them follow
/// a backup depends on chains and gaps, and those can be forged.
Utc oldest_needed_upload(const KeptBackups& kept, Utc window_start) {
  Utc oldest = window_start;
  for (const auto& [backup, keep] : kept) {
    if (keep.with_binlogs) oldest = std::min(oldest, backup->time);
  }
  return oldest - kMaxClockDifference;
}

std::set<SnapshotId> expired_segments(const Catalog& catalog, const KeptBackups& kept,
                                      const protocol::BackupSettings& settings, Utc now) {
  const Utc window_start = now - settings.backup.keep.binlogs;
  const Utc kept_uploads = settings.backup.repository.append_only
                               ? oldest_needed_upload(kept, window_start)
                               : Utc::max();
  std::vector<const SegmentRecord*> needed_from;
  if (const SegmentRecord* end = archive_end(catalog, settings.state_uuid)) {
    needed_from.push_back(end);
  }
  for (const auto& [backup, keep] : kept) {
    if (!keep.with_binlogs) continue;
    const auto segments = segments_after(catalog, *backup);
    if (!segments.empty()) needed_from.push_back(segments.front());
  }
  const auto is_old = [&](const SegmentRecord& segment) {
    // After a clock was ahead, `last_time` stays ahead for the rest of the chain.
    const Utc time = segment.last_time > now ? segment.snapshot.time : segment.last_time;
    return std::max(time, segment.first_time) < window_start &&
           segment.snapshot.time < kept_uploads;
  };
  std::set<SnapshotId> expired;
  for (const SegmentRecord& segment : catalog.segments) {
    const bool needed = std::ranges::any_of(needed_from, [&](const SegmentRecord* start) {
      return chain_of(segment) == chain_of(*start) && segment.last >= start->first;
    });
    if (!needed && is_old(segment)) expired.insert(segment.snapshot.id);
  }
  // If the gap turns out to be forged, these are needed again.
  for (const SegmentRecord& segment : catalog.behind_gaps) {
    if (is_old(segment)) expired.insert(segment.snapshot.id);
  }
  return expired;
}

std::set<SnapshotId> expired_backups(const Catalog& catalog, const KeptBackups& kept) {
  std::set<SnapshotId> expired;
  for (const BackupRecord& backup : catalog.backups) {
    expired.insert({backup.snapshot.id, backup.stream.id});
  }
  // Two backups can share a snapshot.
  for (const BackupRecord* backup : kept | std::views::keys) {
    expired.erase(backup->snapshot.id);
    expired.erase(backup->stream.id);
  }
  return expired;
}

/// In an append-only repository, a later verification or state may be forged, and replaces nothing.
std::set<SnapshotId> superseded_records(const Catalog& catalog, bool append_only) {
  std::set<SnapshotId> superseded;
  // A verification outlives its backup by one run. Otherwise an interrupted run could make a
  // backup that has failed look usable.
  for (const VerificationRecord& verification : catalog.verifications) {
    const BackupRecord* backup = catalog.find_backup(verification.backup);
    if (backup == nullptr ||
        (!append_only && catalog.last_verification(*backup) != &verification)) {
      superseded.insert(verification.snapshot.id);
    }
  }
  for (const SnapshotId& id : superseded_evidence(catalog)) superseded.insert(id);
  for (std::size_t i = 0; !append_only && i + kKeptStates < catalog.states.size(); ++i) {
    superseded.insert(catalog.states[i].snapshot.id);
  }
  // A gap hides segments, and keeps the archiver from continuing after an earlier backup.
  for (const GapRecord& gap : catalog.gaps) {
    const bool is_closed = !catalog.backups.empty() && closes_gap(catalog.backups.back(), gap);
    const bool hides_any = std::ranges::any_of(
        catalog.behind_gaps, [&](const SegmentRecord& segment) { return gap.hides(segment); });
    if (is_closed && !hides_any) superseded.insert(gap.snapshot.id);
  }
  return superseded;
}

}  // namespace

void RetentionPlan::remove(const Catalog& catalog, const std::set<SnapshotId>& ids,
                           const char* cause) {
  std::map<std::string_view, protocol::PrunedSnapshots> by_tag;
  for (const auto& [snapshot, tag] : catalog.snapshots) {
    if (!ids.contains(snapshot.id)) continue;
    snapshots.push_back(snapshot.id);
    protocol::PrunedSnapshots& group = by_tag[tag];
    if (group.ids.empty())
      group = {.kind = std::string(tag), .cause = cause, .from = snapshot.time};
    group.to = snapshot.time;
    group.ids.push_back(snapshot.short_id());
    if (tag == kind_tag(SegmentRecord{})) ++report.segments;
  }
  for (auto& [tag, group] : by_tag) report.snapshots.push_back(std::move(group));
}

RetentionPlan plan_retention(const Catalog& catalog, const protocol::BackupSettings& settings,
                             Utc clock) {
  const Utc now = confirmed_time(catalog, settings.backup, clock);
  const bool append_only = settings.backup.repository.append_only;
  KeptBackups kept = append_only ? choose_kept_intervals(catalog, settings, now)
                                 : choose_kept_backups(catalog, settings, now);
  keep_misdated(catalog, now, kept);

  RetentionPlan plan;
  for (const BackupRecord& backup : catalog.backups) {
    plan.report.backups.push_back({.id = backup.id(), .time = backup.time});
    if (kept.contains(&backup)) plan.report.backups.back().kept_as = kept.at(&backup).rules;
  }
  std::set<SnapshotId> incomplete;
  for (const Snapshot& snapshot : catalog.incomplete) {
    if (snapshot.time < now - kIncompleteGracePeriod) incomplete.insert(snapshot.id);
  }
  plan.remove(catalog, expired_backups(catalog, kept), "expired");
  plan.remove(catalog, expired_segments(catalog, kept, settings, now), "expired");
  plan.remove(catalog, superseded_records(catalog, append_only), "superseded");
  plan.remove(catalog, incomplete, "incomplete");
  return plan;
}

}  // namespace skep::backup
