#include "agent/backup/catalog/summary.h"

#include <algorithm>

namespace skep::backup {
namespace {

using protocol::ListedBackup;
using protocol::ListedFailure;

/// Leaves a new cluster's machines to the operator at first.
constexpr Duration kFirstVerificationDelay = std::chrono::minutes(15);
/// If the backup that follows a failure fails too, the next waits this long, and each further one
/// twice as long. The cause is then likely to last, and the schedule soon takes over.
constexpr Duration kRepeatedFailureDelay = std::chrono::minutes(2);
/// A record that is further in the future comes from a wrong clock, and must not halt the schedule.
constexpr Duration kMaxRecordSkew = std::chrono::minutes(10);

std::optional<Utc> next_verification_time(const std::vector<ListedBackup>& backups,
                                          Duration interval, Utc now) {
  if (interval <= Duration{0} || backups.empty() || backups.back().verification)
    return std::nullopt;
  Utc due = backups.front().time + std::min(interval, kFirstVerificationDelay);
  for (const ListedBackup& backup : backups) {
    if (const auto& done = backup.verification; done && done->time <= now + kMaxRecordSkew)
      due = done->time + interval;
  }
  // It was not overdue while there was nothing to verify.
  const auto verified = std::find_if(backups.rbegin(), backups.rend(), [](const auto& each) {
    return each.verification.has_value();
  });
  return std::max(due, verified.base()->time);
}

/// Brings forward the backup or the verification that the open `failures` are waiting for.
void follow_up_failures(const std::vector<ListedFailure>& failures, Duration verify_interval,
                        protocol::RepositorySummary& summary) {
  const auto waiting =
      std::ranges::find(failures.rbegin(), failures.rend(), false, &ListedFailure::has_new_backup);
  if (waiting != failures.rend()) {
    const auto earlier = static_cast<int>(std::min<std::size_t>(failures.size() - 1, 20));
    const Utc due = waiting->time + kRepeatedFailureDelay * ((1 << earlier) / 2);
    if (summary.next_backup) summary.next_backup = std::min(*summary.next_backup, due);
  } else if (!failures.empty() && summary.last_backup && verify_interval > Duration{0}) {
    const ListedBackup& last = *summary.last_backup;
    const Utc checked = last.verification ? last.verification->time : last.time;
    const Utc due = std::max(failures.back().time, checked) +
                    std::min(verify_interval, kFirstVerificationDelay);
    summary.next_verification = std::min(summary.next_verification.value_or(due), due);
  }
}

}  // namespace

Utc next_scheduled_time(const protocol::BackupSchedule& schedule, Utc time) {
  const Duration interval = schedule.interval;
  const Duration elapsed = (time.time_since_epoch() - schedule.offset) % interval;
  return time + interval - (elapsed + interval) % interval;
}

bool needs_first_backup(const protocol::BackupList& list, const protocol::BackupSettings& settings,
                        bool archiving) {
  const std::string& series = settings.server.series;
  const std::uint64_t resync = settings.backup.last_resync;
  return std::ranges::none_of(list.backups, [&](const ListedBackup& backup) {
    const bool fits_timeline = backup.timeline == settings.state_uuid;
    const bool fits_series = series.empty() || backup.series == series;
    const bool fits_archive = !archiving || !backup.gtid.empty();
    const bool follows_last_resync = resync == 0 || backup.resync == resync;
    return fits_timeline && fits_series && fits_archive && follows_last_resync;
  });
}

protocol::RepositorySummary summarize_repository(const protocol::BackupList& list,
                                                 const protocol::BackupSettings& settings,
                                                 Utc now) {
  protocol::RepositorySummary summary{.backups = static_cast<std::uint32_t>(list.backups.size()),
                                      .state_time = list.state_time};
  std::vector<ListedBackup> backups;
  for (const ListedBackup& backup : list.backups) {
    if (backup.timeline != settings.state_uuid || backup.time > now + kMaxRecordSkew) continue;
    summary.last_backup = backups.emplace_back(backup);
    if (backup.verification && backup.verification->passed) summary.last_verified = backup;
  }
  for (const protocol::ListedRange& range : list.ranges) {
    if (range.timeline != settings.state_uuid) continue;
    // Older binlogs are missing because they were pruned.
    if (summary.range && range.from > now - settings.backup.keep.binlogs)
      summary.last_gap = {summary.range->to, range.from};
    summary.range = range;
  }
  if (summary.range && summary.range->is_cut_short) summary.last_gap = {.from = summary.range->to};
  const protocol::BackupSchedule& schedule = settings.backup.schedule;
  if (schedule.interval > Duration{0})
    summary.next_backup =
        backups.empty() ? now : next_scheduled_time(schedule, backups.back().time);
  summary.next_verification = next_verification_time(backups, schedule.verify_interval, now);
  follow_up_failures(list.failures, schedule.verify_interval, summary);
  for (const ListedFailure& failure : list.failures) {
    std::erase_if(summary.failures,
                  [&](const ListedFailure& earlier) { return earlier.reason == failure.reason; });
    summary.failures.push_back(failure);
  }
  return summary;
}

}  // namespace skep::backup
