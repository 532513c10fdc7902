#include "agent/backup/archive/events.h"

#include <algorithm>
#include <deque>
#include <tuple>

#include "agent/backup/archive/read_back.h"
#include "agent/backup/archive/segment_reader.h"
#include "agent/backup/binlog/search.h"
#include "agent/backup/catalog/evidence.h"
#include "agent/backup/catalog/ranges.h"

namespace skep::backup {
namespace {

constexpr std::size_t kMaxEventMatches = 1'000;

struct EventMatch {
  protocol::ArchivedEvent event;
  std::uint64_t previous = 0;  // The sequence number of the cluster's transaction before it.
};

/// Returns the last `limit` matches in `segment` that precede the sequence number `before`.
Result<std::deque<EventMatch>> search_segment(Repository& repository, const SegmentRecord& segment,
                                              std::uint64_t before,
                                              const protocol::EventQuery& query,
                                              std::size_t limit) {
  const Utc since = std::chrono::floor<std::chrono::seconds>(query.since.value_or(Utc{}));
  const Utc until = query.until.value_or(Utc::max());
  std::deque<EventMatch> matches;
  if (segment.last_time < since || segment.first_time > until) return matches;

  binlog::TransactionSearch search(query.match);
  std::uint64_t previous = segment.first - 1;
  binlog::Visitor visitor;
  visitor.on_event = [&](const binlog::Event& event) { search.add(event); };
  visitor.on_transaction = [&](const binlog::Transaction& transaction) {
    const bool in_period = transaction.time >= since && transaction.time <= until;
    if (auto event = search.match();
        event && in_period && !transaction.internal && previous + 1 < before) {
      event->time = transaction.time;
      event->timeline = segment.timeline;
      event->gtid = to_string(transaction.gtid);
      matches.push_back({std::move(*event), previous});
      if (matches.size() > limit) matches.pop_front();
    }
    if (transaction.is_of_cluster()) previous = transaction.gtid.sequence;
    return binlog::Next::Continue;
  };
  RETURN_IF_ERROR(read_segment(repository, segment, visitor));
  return matches;
}

/// Returns the target that restores up to `sequence` in the chain of `segment`, if there is one.
std::optional<protocol::RestoreTarget> target_at(const Catalog& catalog,
                                                 const SegmentRecord& segment,
                                                 std::uint64_t sequence) {
  for (auto backup = catalog.backups.rbegin(); backup != catalog.backups.rend(); ++backup) {
    // With imported transactions, a backup is later than its GTID.
    const std::uint64_t from = sequence_of(backup->gtid) + (backup->imported_gtid.empty() ? 0 : 1);
    if (from > sequence || catalog.failed_verification(*backup)) continue;
    if (chain_of(catalog, *backup) != chain_of(segment)) continue;
    const bool archive_goes_further = sequence < sequence_of(range_of(catalog, *backup).to_gtid);
    if (!archive_goes_further) continue;
    const bool is_restorable = sequence <= sequence_of(restorable_range(catalog, *backup).to_gtid);
    if (is_restorable)
      return protocol::RestoreTarget{.backup = backup->id(), .to_gtid = gtid_in(segment, sequence)};
  }
  return std::nullopt;
}

/// The scheduled reads record damage only in such segments: not behind a hole, and not in a segment
/// that others make redundant.
bool is_needed_by_a_restore(const Catalog& catalog, const SegmentRecord& segment) {
  return std::ranges::any_of(catalog.backups, [&](const BackupRecord& backup) {
    return std::ranges::count(segments_after(catalog, backup, Segments::Undamaged), &segment) > 0;
  });
}

/// A merged segment precedes its parts, which are then only read if it is damaged.
std::vector<const SegmentRecord*> undamaged_newest_first(const Catalog& catalog) {
  std::vector<const SegmentRecord*> segments;
  for (const SegmentRecord& segment : catalog.segments) {
    if (!is_damaged(catalog, segment)) segments.push_back(&segment);
  }
  std::ranges::stable_sort(segments, [](const SegmentRecord* a, const SegmentRecord* b) {
    return std::tie(b->chain, b->timeline, b->last, a->first) <
           std::tie(a->chain, a->timeline, a->last, b->first);
  });
  return segments;
}

}  // namespace

Result<protocol::ArchivedEvents> find_events(Repository& repository, const Catalog& catalog,
                                             const protocol::EventQuery& query) {
  const std::size_t limit = std::min<std::size_t>(query.limit, kMaxEventMatches);
  protocol::ArchivedEvents found;
  const auto segments = undamaged_newest_first(catalog);
  found.has_damage = segments.size() < catalog.segments.size();
  if (!segments.empty()) found.archived_until = segments.front()->last_time;
  const SegmentRecord* searched = nullptr;  // Its chain has been searched from its start on.
  for (const SegmentRecord* next : segments) {
    if (found.events.size() == limit) break;
    const SegmentRecord& segment = *next;
    const bool continues = searched != nullptr && chain_of(*searched) == chain_of(segment);
    const std::uint64_t before = continues ? searched->first : UINT64_MAX;
    if (segment.first >= before) continue;
    auto matches = search_segment(repository, segment, before, query, limit - found.events.size());
    if (!matches && may_be_damage(matches.error()) && !is_needed_by_a_restore(catalog, segment)) {
      found.has_damage = true;
      continue;
    }
    RETURN_IF_ERROR(matches);
    searched = &segment;
    for (auto match = matches->rbegin(); match != matches->rend(); ++match) {
      match->event.before = target_at(catalog, segment, match->previous);
      found.events.push_back(std::move(match->event));
    }
  }
  found.more = found.events.size() == limit;
  std::ranges::reverse(found.events);
  return found;
}

}  // namespace skep::backup
