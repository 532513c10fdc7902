#include "agent/backup/archive/resolve.h"

#include <algorithm>
#include <span>

#include "agent/backup/archive/segment_reader.h"
#include "agent/backup/catalog/ranges.h"
#include "agent/backup/catalog/splice.h"
#include "agent/backup/restore/target.h"
#include "agent/backup/restore/verification.h"
#include "common/reasons/backup.h"

namespace skep::backup {
namespace {

/// The limits of a replay.
struct ReplayLimit {
  std::uint64_t last = UINT64_MAX;  // Inclusive.
  Utc time = Utc::max();            // Exclusive.
};

Result<void> confirm_connection(Repository& repository, const BackupRecord& backup,
                                const SegmentRecord& first) {
  Splice splice(backup);
  if (auto entered = splice.enter(first); !entered || splice.next_is_new()) return entered;
  const auto visit = [&](const binlog::Transaction& transaction) -> Result<binlog::Next> {
    RETURN_IF_ERROR(splice.pass(transaction));
    return splice.next_is_new() ? binlog::Next::Stop : binlog::Next::Continue;
  };
  return read_segment(repository, first, {visit});
}

/// Returns whether a clock was wrong while or before `segment` was archived. Its `last_time` has
/// then stopped, or is ahead, and only its events tell when they happened.
bool is_misdated(const SegmentRecord& segment) {
  return segment.last_time > segment.snapshot.time + kMaxClockDifference;
}

/// Advances `plan` by the transactions of `segment` that are within `limit`. Returns whether the
/// limit was reached.
///
/// A transaction that is dated far beyond it may come from a member whose clock was ahead. It is
/// included if a later one is back within the limit.
Result<bool> advance_partly(Repository& repository, const SegmentRecord& segment, ReplayLimit limit,
                            RestorePlan& plan) {
  const std::uint64_t start = sequence_of(plan.gtid);
  bool is_in_doubt = segment.first - 1 > start;
  bool is_at_limit = false;
  const auto visit = [&](const binlog::Transaction& transaction) {
    const std::uint64_t sequence = transaction.gtid.sequence;
    if (!transaction.is_of_cluster() || sequence <= start) return binlog::Next::Continue;
    const Utc committed_by = is_misdated(segment) ? transaction.time : segment.last_time;
    const Utc time = advance_time(plan.time, transaction.time, committed_by);
    const bool is_far_beyond = time - kMaxClockDifference > limit.time;
    is_at_limit = sequence > limit.last || (time >= limit.time && !is_far_beyond);
    if (is_at_limit) return binlog::Next::Stop;
    is_in_doubt = is_far_beyond || (is_in_doubt && transaction.time != time);
    if (is_in_doubt) return binlog::Next::Continue;
    plan.gtid = to_string(transaction.gtid);
    plan.time = time;
    return binlog::Next::Continue;
  };
  RETURN_IF_ERROR(read_segment(repository, segment, {visit}));
  return is_at_limit;
}

/// Advances `plan` along `path`, and reads only the segments that may pass `limit`.
Result<void> advance(Repository& repository, std::span<const SegmentRecord* const> path,
                     ReplayLimit limit, RestorePlan& plan) {
  const auto begins_in_time = [&](const SegmentRecord* each) {
    return each->first_time < limit.time;
  };
  for (; !path.empty() && sequence_of(plan.gtid) != limit.last; path = path.subspan(1)) {
    const SegmentRecord& segment = *path.front();
    const bool is_in_doubt = segment.first - 1 > sequence_of(plan.gtid);
    if (is_in_doubt && std::ranges::none_of(path, begins_in_time)) break;
    const bool may_pass_time =
        segment.last_time >= limit.time || (limit.time != Utc::max() && is_misdated(segment));
    if (segment.last > limit.last || may_pass_time || is_in_doubt) {
      ASSIGN_OR_RETURN(const bool is_at_limit, advance_partly(repository, segment, limit, plan));
      if (is_at_limit) break;
      continue;
    }
    plan.gtid = gtid_in(segment, segment.last);
    plan.time = std::max(plan.time, is_misdated(segment) ? segment.first_time : segment.last_time);
  }
  return {};
}

/// Avoids the segments that are recorded as damaged, unless only they lead to `limit`.
std::vector<const SegmentRecord*> path_to(const Catalog& catalog, const BackupRecord& backup,
                                          ReplayLimit limit) {
  auto path = segments_after(catalog, backup, Segments::Undamaged);
  const bool is_enough =
      path.empty() ? sequence_of(backup.gtid) >= limit.last
                   : path.back()->last >= limit.last || path.back()->last_time >= limit.time;
  return is_enough ? path : segments_after(catalog, backup);
}

Result<RestorePlan> plan_from(Repository& repository, const Catalog& catalog,
                              const BackupRecord& backup, const protocol::RestoreTarget& target) {
  RestorePlan plan{.backup = backup, .segments = {}, .gtid = backup.gtid, .time = backup.time};
  ReplayLimit limit;
  if (target.to_time) {
    limit.time = std::chrono::floor<std::chrono::seconds>(*target.to_time);
  } else if (!target.to_gtid.empty()) {
    limit.last = sequence_of(target.to_gtid);
  } else if (!target.backup.empty()) {
    return plan;
  } else {
    limit.last = sequence_of(restorable_range(catalog, backup).to_gtid);
  }
  const auto path = path_to(catalog, backup, limit);
  if (path.empty()) return plan;
  RETURN_IF_ERROR(confirm_connection(repository, backup, *path.front()));
  RETURN_IF_ERROR(advance(repository, path, limit, plan));
  std::uint64_t covered = sequence_of(backup.gtid);
  for (const SegmentRecord* segment : path) {
    if (covered >= sequence_of(plan.gtid)) break;
    plan.segments.push_back(*segment);
    covered = segment->last;
  }
  return plan;
}

}  // namespace

Bytes RestorePlan::binlog_size() const {
  Bytes total;
  for (const SegmentRecord& segment : segments) total.count += segment.snapshot.size.count;
  return total;
}

Result<RestorePlan> resolve_target(Repository& repository, const Catalog& catalog,
                                   const protocol::RestoreTarget& target) {
  ASSIGN_OR_RETURN(const auto backups, choose_backups(catalog, target));
  Result<RestorePlan> plan = RestorePlan{};
  for (const BackupRecord* backup : backups) {
    plan = plan_from(repository, catalog, *backup, target);
    if (plan || plan.error().reason != Reason::BinlogArchiveMismatch) break;
  }
  return plan;
}

protocol::ResolvedTarget describe_plan(const Catalog& catalog, const RestorePlan& plan) {
  const protocol::ListedRange range = restorable_range(catalog, plan.backup);
  protocol::ResolvedTarget resolved{
      .target = {.backup = plan.backup.id(), .to_gtid = plan.segments.empty() ? "" : plan.gtid},
      .gtid = plan.gtid,
      .time = plan.time,
      .backup_time = plan.backup.time,
      .timeline = plan.backup.position.uuid,
      .series = plan.backup.series,
      .data_size = plan.backup.data_size,
      .binlog_size = plan.binlog_size(),
      .restore_time = estimate_restore_time(catalog, plan.backup),
      .has_failed_before = catalog.failed_verification(plan.backup) ||
                           sequence_of(plan.gtid) > sequence_of(range.to_gtid),
      .is_cut_short = range.is_cut_short && sequence_of(plan.gtid) == sequence_of(range.to_gtid)};
  if (const OwnerRecord* owner = catalog.owner()) {
    resolved.owner_name = owner->cluster_name;
    resolved.owner = owner->cluster;
  }
  return resolved;
}

}  // namespace skep::backup
