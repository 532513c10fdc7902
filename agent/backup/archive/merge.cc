#include "agent/backup/archive/merge.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "agent/backup/archive/segment_reader.h"
#include "agent/backup/catalog/ranges.h"
#include "common/explanation.h"
#include "common/reasons/backup.h"
#include "common/sha256_hasher.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

/// A search that listed the catalog before a merged segment appeared has this long to finish.
constexpr Duration kMergeGracePeriod = std::chrono::minutes(10);

/// Ordered by `first`.
using SegmentParts = std::vector<const SegmentRecord*>;

/// Returns the segments that can be removed, by the segment that contains them.
std::map<const SegmentRecord*, SegmentParts> parts_by_whole(const Catalog& catalog, Utc now) {
  const Utc uploaded_by = now - kMergeGracePeriod;
  const auto essential = essential_segments(catalog, uploaded_by);
  const std::set<const SegmentRecord*> stays(essential.begin(), essential.end());
  // None of these contains another, so the last one that starts early enough reaches furthest.
  std::map<std::pair<Chain, std::uint64_t>, const SegmentRecord*> wholes_by_start;
  for (const SegmentRecord* segment : essential) {
    if (segment->snapshot.time > uploaded_by) continue;
    wholes_by_start[{chain_of(*segment), segment->first}] = segment;
  }
  std::map<const SegmentRecord*, SegmentParts> parts;
  for (const SegmentRecord& segment : catalog.segments) {
    if (stays.contains(&segment)) continue;
    const auto next = wholes_by_start.upper_bound({chain_of(segment), segment.first});
    parts[std::prev(next)->second].push_back(&segment);
  }
  return parts;
}

/// Reads `whole`, and returns the digest of the transactions that it has in place of each part.
Result<std::map<const SegmentRecord*, std::string>> digests_within(Repository& repository,
                                                                   const SegmentRecord& whole,
                                                                   const SegmentParts& parts) {
  std::map<const SegmentRecord*, std::string> digests;
  std::map<const SegmentRecord*, Sha256> open;
  auto next = parts.begin();
  const auto advance_to = [&](std::uint64_t sequence) {
    std::erase_if(open, [&](auto& entry) { return digests.contains(entry.first); });
    for (; next != parts.end() && (*next)->first - 1 <= sequence; ++next) open.try_emplace(*next);
  };
  advance_to(whole.first - 1);
  binlog::Visitor visitor;
  visitor.on_bytes = [&](const binlog::Transaction&, std::string_view bytes) -> Result<void> {
    for (auto& [part, hash] : open) hash.add(bytes);
    return {};
  };
  visitor.on_transaction = [&](const binlog::Transaction& transaction) {
    if (!transaction.is_of_cluster()) return binlog::Next::Continue;
    for (auto& [part, hash] : open) {
      if (part->last <= transaction.gtid.sequence) digests[part] = hash.finish();
    }
    advance_to(transaction.gtid.sequence);
    return binlog::Next::Continue;
  };
  RETURN_IF_ERROR(read_segment(repository, whole, visitor));
  return digests;
}

/// Returns whether the record of `whole` serves every restore that the record of `part` does.
bool records_agree(const SegmentRecord& whole, const SegmentRecord& part) {
  using binlog::is_same_transaction;
  const bool starts_alike =
      part.first > whole.first ||
      is_same_transaction(part.previous_fingerprint, whole.previous_fingerprint);
  const bool ends_alike =
      part.last < whole.last || is_same_transaction(part.last_fingerprint, whole.last_fingerprint);
  return starts_alike && ends_alike && part.domain == whole.domain;
}

Error false_segment_error(const SegmentRecord& whole, std::string evidence) {
  return refusal(Reason::RepositoryTampered,
                 "binlog segment " + whole.snapshot.short_id() + " is forged or malformed",
                 {"It claims to contain other segments, but does not. They have been kept.",
                  {std::move(evidence)},
                  {"skep backup prune --remove " + whole.snapshot.id.value}});
}

Result<std::vector<SnapshotId>> replaceable_parts(Repository& repository,
                                                  const SegmentRecord& whole,
                                                  const SegmentParts& parts, bool append_only) {
  auto digests = digests_within(repository, whole, parts);
  if (!digests && digests.error().reason == Reason::BinlogArchiveMismatch) {
    return false_segment_error(whole, join(digests.error().explanation.evidence, "; "));
  }
  RETURN_IF_ERROR(digests);
  std::vector<SnapshotId> replaceable;
  for (const SegmentRecord* part : parts) {
    const bool is_same = part->digest == (*digests)[part] && records_agree(whole, *part) &&
                         part->last_time <= whole.last_time + kMaxClockDifference;
    // Members log the same transaction with different bytes.
    const bool is_comparable = !part->digest.empty() && part->snapshot.node == whole.snapshot.node;
    if (is_comparable && !is_same) {
      return false_segment_error(whole, fmt::format("it differs from segment {} of the same node",
                                                    part->snapshot.short_id()));
    }
    if (is_same || !append_only) replaceable.push_back(part->snapshot.id);
  }
  return replaceable;
}

}  // namespace

Result<void> forget_merged_segments(Repository& repository, const Catalog& catalog, Utc now,
                                    bool append_only) {
  std::vector<SnapshotId> merged;
  Result<void> outcome;
  for (const auto& [whole, parts] : parts_by_whole(catalog, now)) {
    const auto has_digest = [](const SegmentRecord* part) { return !part->digest.empty(); };
    if (append_only && std::ranges::none_of(parts, has_digest)) continue;
    const auto replaceable = replaceable_parts(repository, *whole, parts, append_only);
    if (replaceable) {
      merged.insert(merged.end(), replaceable->begin(), replaceable->end());
      continue;
    }
    const ReasonCode reason = replaceable.error().reason;
    const bool is_own_fault = reason == Reason::RepositoryTampered ||
                              reason == Reason::RepositoryCorrupted ||
                              reason == Reason::RepositoryFailed;
    if (!is_own_fault) return replaceable.error();
    if (outcome) outcome = replaceable.error();
  }
  if (merged.empty()) return outcome;
  RETURN_IF_ERROR(repository.forget(merged));
  RETURN_IF_ERROR(repository.compact_index());
  return outcome;
}

}  // namespace skep::backup
