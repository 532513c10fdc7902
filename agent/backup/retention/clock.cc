#include "agent/backup/retention/clock.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <string>
#include <utility>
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

/// Events have the time of the member that wrote them, which is usually another clock. A client can
/// date one back with SET TIMESTAMP, but no segment has begun before the previous one ended.
std::vector<ActivePeriod> archived_periods(const std::vector<SegmentRecord>& segments) {
  std::map<std::pair<std::string, std::uint64_t>, Utc> ends;  // By timeline and last number.
  for (const SegmentRecord& segment : segments)
    ends[{segment.timeline, segment.last}] = segment.end_time();
  std::vector<ActivePeriod> periods;
  for (const SegmentRecord& segment : segments) {
    Utc from = segment.first_time;
    const auto next = ends.lower_bound({segment.timeline, segment.first});
    if (next != ends.begin() && std::prev(next)->first.first == segment.timeline)
      from = std::max(from, std::min(std::prev(next)->second, segment.end_time()));
    const Utc to = std::max(from, segment.end_time());
    const bool is_continuous = to - from <= kMaxSegmentSpan;
    periods.push_back({from, is_continuous ? to : from});
  }
  return periods;
}

}  // namespace

Utc confirmed_time(const Catalog& catalog, const protocol::BackupSpec& spec, Utc clock) {
  if (spec.archive_binlogs && !catalog.segments.empty()) {
    const Duration wanted = std::max(spec.keep.binlogs, kMaxArchivePause);
    return clock - idle_time(archived_periods(catalog.segments), clock, wanted, kMaxArchivePause);
  }
  const Duration interval = spec.schedule.interval;
  if (interval <= Duration{0}) return clock;
  std::vector<ActivePeriod> periods;
  for (const BackupRecord& backup : catalog.backups) periods.push_back({backup.time, backup.time});
  return clock - idle_time(std::move(periods), clock, interval, 2 * interval + kMaxArchivePause);
}

}  // namespace skep::backup
