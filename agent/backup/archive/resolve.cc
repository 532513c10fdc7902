#include "agent/backup/archive/resolve.h"

#include <algorithm>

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

/// Extends `plan` by the transactions of `segment` that are within `limit`.
Result<void> extend_partly(Repository& repository, const SegmentRecord& segment, ReplayLimit limit,
                           RestorePlan& plan) {
  const std::uint64_t reached = sequence_of(plan.gtid);
  const auto visit = [&](const binlog::Transaction& transaction) {
    const std::uint64_t sequence = transaction.gtid.sequence;
    if (!transaction.is_of_cluster() || sequence <= reached) return binlog::Next::Continue;
    const Utc committed_by = is_misdated(segment) ? transaction.time : segment.last_time;
    const Utc time = advance_time(plan.time, transaction.time, committed_by);
    if (sequence > limit.last || time >= limit.time) return binlog::Next::Stop;
    plan.gtid = to_string(transaction.gtid);
    plan.time = time;
    return binlog::Next::Continue;
  };
  auto result = read_segment(repository, segment, {visit});
  if (sequence_of(plan.gtid) > reached) plan.segments.push_back(segment);
  return result;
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
  for (const SegmentRecord* segment : path) {
    if (sequence_of(plan.gtid) == limit.last) break;
    const bool may_pass_time =
        segment->last_time >= limit.time || (target.to_time && is_misdated(*segment));
    if (segment->last > limit.last || may_pass_time) {
      RETURN_IF_ERROR(extend_partly(repository, *segment, limit, plan));
      if (sequence_of(plan.gtid) < segment->last) break;
      continue;
    }
    plan.segments.push_back(*segment);
    plan.gtid = gtid_in(*segment, segment->last);
    plan.time =
        std::max(plan.time, is_misdated(*segment) ? segment->first_time : segment->last_time);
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
