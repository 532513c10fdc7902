#include "agent/backup/retention/clock.h"

#include <algorithm>
#include <vector>

namespace skep::backup {
namespace {

/// A longer time between two segments does not count.
constexpr Duration kMaxArchivePause = std::chrono::hours(1);
/// A segment holds at most 512 uploads, five minutes apart. A longer one may span a jump.
constexpr Duration kMaxSegmentSpan = std::chrono::days(2);

struct ActivePeriod {
  Utc from;
  Utc to;
};

/// Walks back from `clock` until `wanted` of active time has passed, or the periods end. Returns
/// the total length of the pauses on the way that exceed `max_pause`.
Duration idle_time(std::vector<ActivePeriod> periods, Utc clock, Duration wanted,
                   Duration max_pause) {
  std::ranges::sort(periods, std::greater{}, &ActivePeriod::to);
  Duration idle{0};
  Utc reached = clock;
  for (const auto& [from, to] : periods) {
    if (clock - reached - idle >= wanted) break;
    if (reached - to > max_pause) idle += reached - to;
    reached = std::min(reached, from);
  }
  return idle;
}

}  // namespace

Utc confirmed_time(const Catalog& catalog, const protocol::BackupSpec& spec, Utc clock) {
  std::vector<ActivePeriod> periods;
  if (spec.archive_binlogs && !catalog.segments.empty()) {
    for (const SegmentRecord& segment : catalog.segments) {
      // Events have the time of the member that wrote them, which is usually another clock.
      const Utc to = std::max(segment.first_time, segment.end_time());
      const bool is_continuous = to - segment.first_time <= kMaxSegmentSpan;
      periods.push_back({segment.first_time, is_continuous ? to : segment.first_time});
    }
    const Duration wanted = std::max(spec.keep.binlogs, kMaxArchivePause);
    return clock - idle_time(std::move(periods), clock, wanted, kMaxArchivePause);
  }
  const Duration interval = spec.schedule.interval;
  if (interval <= Duration{0}) return clock;
  for (const BackupRecord& backup : catalog.backups) periods.push_back({backup.time, backup.time});
  return clock - idle_time(std::move(periods), clock, interval, 2 * interval + kMaxArchivePause);
}

}  // namespace skep::backup
