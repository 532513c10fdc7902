#include "agent/backup/catalog/ranges.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "agent/backup/binlog/fingerprint.h"
#include "agent/backup/catalog/evidence.h"
#include "common/strings.h"
#include "protocol/mariadb/gtid.h"

namespace skep::backup {
namespace {

/// Returns whether a boundary of `segment` shows that `backup` belongs to another history.
bool contradicts(const SegmentRecord& segment, const BackupRecord& backup, std::uint64_t sequence) {
  const auto differs = [&](const std::string& fingerprint) {
    return !binlog::is_same_transaction(fingerprint, backup.fingerprint);
  };
  return (segment.first - 1 == sequence && differs(segment.previous_fingerprint)) ||
         (segment.last == sequence && differs(segment.last_fingerprint));
}

/// Returns the latest time of an upload between `backup` and `end`. That of `end` is earlier if a
/// clock has stepped back.
Utc last_upload(const Catalog& catalog, const BackupRecord& backup, const SegmentRecord& end) {
  const std::uint64_t start = sequence_of(backup.gtid);
  Utc time = end.snapshot.time;
  for (const SegmentRecord& segment : catalog.segments) {
    if (chain_of(segment) == chain_of(end) && segment.last > start && segment.last <= end.last)
      time = std::max(time, segment.snapshot.time);
  }
  return time;
}

/// Returns whether the archive has transactions of the timeline that are later than `range`.
bool goes_on_after(const Catalog& catalog, const BackupRecord& backup,
                   const protocol::ListedRange& range) {
  const SegmentRecord* end = archive_end(catalog, backup.position.uuid);
  // After a gap, a new backup has no segments at first, and its number can be lower than theirs.
  if (end == nullptr || backup.time >= end->snapshot.time) return false;
  return chain_of(*end) != chain_of(catalog, backup) || end->last > sequence_of(range.to_gtid);
}

}  // namespace

Utc advance_time(Utc previous, Utc event_time, Utc limit) {
  return event_time > limit + kMaxClockDifference ? previous : std::max(previous, event_time);
}

std::uint64_t sequence_of(std::string_view gtid) {
  return protocol::parse_gtid(gtid).value_or(protocol::Gtid{}).sequence;
}

std::uint32_t domain_of(std::string_view gtid) {
  return protocol::parse_gtid(gtid).value_or(protocol::Gtid{}).domain;
}

std::optional<std::uint64_t> sequence_in(std::string_view gtids, std::uint32_t domain) {
  for (const std::string& text : split(gtids, ',')) {
    const auto gtid = protocol::parse_gtid(trim(text));
    if (gtid && gtid->domain == domain) return gtid->sequence;
  }
  return std::nullopt;
}

bool closes_gap(const BackupRecord& backup, const GapRecord& gap) {
  return backup.rank() > gap.rank() ||
         (backup.position.uuid == gap.timeline && sequence_of(backup.gtid) >= gap.sequence);
}

std::string gtid_in(const SegmentRecord& segment, std::uint64_t sequence) {
  return protocol::to_string(protocol::Gtid{segment.domain, segment.server_id, sequence});
}

std::string gtid_after(const BackupRecord& backup, std::uint64_t sequence) {
  protocol::Gtid gtid = protocol::parse_gtid(backup.gtid).value_or(protocol::Gtid{});
  gtid.sequence = sequence;
  return protocol::to_string(gtid);
}

Chain chain_of(const Catalog& catalog, const BackupRecord& backup) {
  Chain chain{backup.position.uuid, {}};
  for (const SegmentRecord& segment : catalog.segments) {
    if (segment.timeline == chain.timeline && segment.chain <= backup.rank()) {
      chain.start = std::max(chain.start, segment.chain);
    }
  }
  return chain;
}

std::vector<const SegmentRecord*> segments_after(const Catalog& catalog, const BackupRecord& backup,
                                                 Segments which) {
  if (backup.fingerprint.empty()) return {};
  const Chain chain = chain_of(catalog, backup);
  const std::uint64_t start = sequence_of(backup.gtid);
  std::vector<const SegmentRecord*> path;
  const auto reach = [&](std::size_t count) { return count == 0 ? start : path[count - 1]->last; };
  for (const SegmentRecord& segment : catalog.segments) {
    if (chain_of(segment) != chain) continue;
    if (which == Segments::Undamaged && is_damaged(catalog, segment)) continue;
    if (contradicts(segment, backup, start)) return {};
    if (segment.first - 1 > reach(path.size())) break;
    if (segment.last <= reach(path.size())) continue;
    while (!path.empty() && segment.first - 1 <= reach(path.size() - 1)) path.pop_back();
    path.push_back(&segment);
  }
  return path;
}

Utc data_time(const Catalog& catalog, const BackupRecord& backup) {
  const Chain chain = chain_of(catalog, backup);
  const std::uint64_t sequence = sequence_of(backup.gtid);
  Utc included = backup.time;
  for (const SegmentRecord& segment : catalog.segments) {
    const bool is_dated_later = segment.first_time > backup.time + kMaxClockDifference;
    if (chain_of(segment) == chain && segment.first <= sequence && is_dated_later)
      included = segment.first_time;
  }
  if (included == backup.time) return backup.time;
  // A clock has stepped back before the backup. If that corrected it, the archive goes on through
  // the time in between. Otherwise it skips that time once the clock is right again.
  const Utc halfway = backup.time + (included - backup.time) / 2;
  const SegmentRecord* next = nullptr;
  for (const SegmentRecord& segment : catalog.segments) {
    const bool is_later = segment.last > sequence && segment.snapshot.time >= halfway;
    if (chain_of(segment) == chain && is_later && (next == nullptr || segment.last < next->last))
      next = &segment;
  }
  return next != nullptr && next->snapshot.time >= included ? next->snapshot.time : backup.time;
}

protocol::ListedRange range_of(const Catalog& catalog, const BackupRecord& backup, Segments which) {
  using std::chrono::seconds;
  // A time target excludes its own second, so it has to be later than that of the backup.
  const Utc from = std::chrono::floor<seconds>(data_time(catalog, backup)) + seconds(1);
  protocol::ListedRange range{backup.position.uuid, from, from, backup.gtid, backup.gtid};
  if (const auto path = segments_after(catalog, backup, which); !path.empty()) {
    // A time that a client has set ahead must not make the range cover a gap that follows it.
    const Utc uploaded = std::chrono::ceil<seconds>(last_upload(catalog, backup, *path.back()));
    range.to = std::max(from, std::min(path.back()->last_time, uploaded));
    range.to_gtid = gtid_in(*path.back(), path.back()->last);
  }
  return range;
}

protocol::ListedRange restorable_range(const Catalog& catalog, const BackupRecord& backup) {
  protocol::ListedRange range = range_of(catalog, backup, Segments::Undamaged);
  const ReplayRecord* furthest = furthest_replay(catalog, backup);
  for (const BackupRecord& other : catalog.backups) {
    const ReplayRecord* failure = failed_replay(catalog, other);
    if (failure == nullptr || chain_of(catalog, other) != chain_of(catalog, backup)) continue;
    const bool is_on_the_way = failure->reached >= sequence_of(range.from_gtid) &&
                               failure->reached < sequence_of(range.to_gtid);
    // The fault can lie with the other backup or with the transaction. Only a replay tells which.
    const bool has_got_past =
        &other != &backup && furthest != nullptr && furthest->reached > failure->reached;
    if (!is_on_the_way || has_got_past) continue;
    range.to_gtid = gtid_after(backup, failure->reached);
    range.to = std::clamp(failure->reached_time, range.from, range.to);
  }
  range.is_cut_short = goes_on_after(catalog, backup, range);
  return range;
}

std::vector<protocol::ListedRange> restorable_ranges(const Catalog& catalog) {
  std::vector<protocol::ListedRange> ranges;
  std::map<Chain, std::size_t> latest;  // Indexes into `ranges`.
  for (const BackupRecord& backup : catalog.backups) {
    if (backup.fingerprint.empty() || catalog.failed_verification(backup)) continue;
    const protocol::ListedRange range = restorable_range(catalog, backup);
    const auto [entry, is_first] = latest.try_emplace(chain_of(catalog, backup));
    if (!is_first && sequence_of(range.from_gtid) <= sequence_of(ranges[entry->second].to_gtid)) {
      protocol::ListedRange& joined = ranges[entry->second];
      if (sequence_of(range.to_gtid) <= sequence_of(joined.to_gtid)) continue;
      std::tie(joined.to, joined.to_gtid, joined.is_cut_short) =
          std::tie(range.to, range.to_gtid, range.is_cut_short);
      continue;
    }
    entry->second = ranges.size();
    ranges.push_back(range);
  }
  return ranges;
}

const SegmentRecord* archive_end(const Catalog& catalog, std::string_view timeline) {
  const SegmentRecord* end = nullptr;
  for (const SegmentRecord& segment : catalog.segments) {
    if (segment.timeline != timeline) continue;
    if (end == nullptr || std::tie(segment.chain, segment.last) > std::tie(end->chain, end->last)) {
      end = &segment;
    }
  }
  return end;
}

std::vector<const SegmentRecord*> essential_segments(const Catalog& catalog, Utc uploaded_by) {
  std::vector<const SegmentRecord*> sorted;
  sorted.reserve(catalog.segments.size());
  for (const SegmentRecord& segment : catalog.segments) sorted.push_back(&segment);
  // A segment sorts before those that it contains. Of two equal ones, every node keeps the same.
  std::ranges::sort(sorted, [](const SegmentRecord* a, const SegmentRecord* b) {
    return std::tie(a->chain, a->timeline, a->first, b->last, a->snapshot.id) <
           std::tie(b->chain, b->timeline, b->first, a->last, b->snapshot.id);
  });
  std::vector<const SegmentRecord*> essential;
  std::map<Chain, std::uint64_t> covered;
  for (const SegmentRecord* segment : sorted) {
    std::uint64_t& reach = covered[chain_of(*segment)];
    if (segment->last <= reach) continue;
    essential.push_back(segment);
    if (segment->snapshot.time <= uploaded_by) reach = segment->last;
  }
  return essential;
}

}  // namespace skep::backup
