#include "agent/backup/archive/archiver.h"

#include <algorithm>
#include <tuple>

#include "agent/backup/catalog/ranges.h"
#include "common/reasons/backup.h"

namespace skep::backup {
namespace {

/// A member that stays behind the archive for longer has lost transactions or counts differently.
constexpr Duration kMaxTimeBehindArchive = std::chrono::seconds(30);

bool is_binlog_gap(const Result<void>& result) {
  return !result && result.error().reason == Reason::BinlogGap;
}

const BackupRecord* newest_backup_of(const Catalog& catalog, const std::string& timeline) {
  const auto found = std::find_if(catalog.backups.rbegin(), catalog.backups.rend(),
                                  [&](const auto& each) { return each.position.uuid == timeline; });
  return found == catalog.backups.rend() ? nullptr : &*found;
}

const GapRecord* find_gap(const Catalog& catalog, const Chain& chain) {
  const auto found = std::ranges::find(catalog.gaps, chain, [](const GapRecord& gap) {
    return Chain{gap.timeline, gap.chain};
  });
  return found == catalog.gaps.end() ? nullptr : &*found;
}

Error missing_write_error(const GapRecord& gap) {
  Error error = binlog_gap(gap.snapshot.node.value + " has transaction " +
                           std::to_string(gap.sequence) + ", but the archive does not");
  Explanation& explanation = error.explanation;
  explanation.cause = "The member that was archiving has not logged it.";
  if (!gap.statement.empty()) {
    explanation.cause += " The statement may have failed or been ignored on some members.";
    error.message += " at the statement " + gap.statement;
    explanation.fix.emplace_back("skep status  # it reports accounts and schemas that differ");
  } else if (!gap.table.empty()) {
    explanation.cause += " The usual reason is a client that writes with sql_log_bin=0.";
    explanation.evidence.push_back("it changes rows of " + gap.table);
  }
  return error;
}

/// Notices segments that were removed from the middle of the archive.
Result<void> check_end_is_reachable(const Catalog& catalog, const Chain& chain) {
  const SegmentRecord* end = archive_end(catalog, chain.timeline);
  const auto reaches_end = [&](const BackupRecord& backup) {
    return chain_of(catalog, backup) == chain &&
           sequence_of(range_of(catalog, backup).to_gtid) >= end->last;
  };
  if (end == nullptr || chain_of(*end) != chain ||
      std::any_of(catalog.backups.rbegin(), catalog.backups.rend(), reaches_end)) {
    return {};
  }
  Error error = binlog_gap("no backup leads to GTID " + gtid_in(*end, end->last));
  error.explanation.cause = "Snapshots are missing from the repository.";
  return error;
}

}  // namespace

Archiver::Archiver(Repository& repository, std::string data_directory, std::string timeline)
    : repository_(repository),
      directory_(std::move(data_directory)),
      timeline_(std::move(timeline)) {}

Result<void> Archiver::step(Catalog& catalog, Now now) {
  RETURN_IF_ERROR(advance(catalog, now, false));
  return check_end_is_reachable(catalog, {timeline_, chain_});
}

Result<void> Archiver::flush(Catalog& catalog, Now now) {
  while (true) {
    auto advanced = advance(catalog, now, true);
    if (!advanced || !pending_ || !has_backlog_) return advanced;
  }
}

Result<void> Archiver::advance(Catalog& catalog, Now now, bool force) {
  if (!pending_ || !agrees_with(catalog) || !pending_->extend(directory_, now.utc)) {
    if (auto connected = connect(catalog, now); !connected || !pending_) return connected;
  }
  const Batch batch = *pending_;
  // Until the archive reaches a new backup, the catalog seems to have a gap before it.
  const BackupRecord* backup = newest_backup_of(catalog, timeline_);
  const bool due = force || !batch.internal || batch.has_holes() || !last_upload_ ||
                   now.tick - *last_upload_ >= kIdleArchiveInterval ||
                   (backup != nullptr && sequence_of(backup->gtid) > batch.from.gtid.sequence);
  if (due && !batch.empty()) {
    auto uploaded = upload(catalog, merger_.widen(batch));
    if (is_binlog_gap(uploaded)) {  // The earlier batches may have been purged.
      merger_ = {};
      uploaded = upload(catalog, batch);
    }
    if (is_binlog_gap(uploaded)) pending_.reset();
    if (!uploaded) return uploaded;
    merger_.add(batch);
    run_.last = batch.to.gtid.sequence;
    run_.transactions += batch.transactions;
    last_upload_ = now.tick;
    pending_ = Batch::after(batch.to, batch.last_time);
  }
  has_backlog_ = batch.full();
  status_ = {batch.complete ? now.utc : batch.last_time, to_string(pending_->from.gtid)};
  return {};
}

bool Archiver::agrees_with(const Catalog& catalog) const {
  if (find_gap(catalog, {timeline_, chain_}) != nullptr) return false;
  const SegmentRecord* end = archive_end(catalog, timeline_);
  if (end == nullptr || end->chain < chain_) return !last_upload_;
  return end->chain == chain_ && end->last >= pending_->from.gtid.sequence;
}

Result<void> Archiver::connect(const Catalog& catalog, Now now) {
  pending_.reset();
  last_upload_.reset();
  merger_ = {};
  const BackupRecord* backup = newest_backup_of(catalog, timeline_);
  if (backup == nullptr) return {};
  for (const GapRecord& gap : catalog.gaps) {
    if (gap.timeline == timeline_ && !closes_gap(*backup, gap)) return missing_write_error(gap);
  }
  const SegmentRecord* end = archive_end(catalog, timeline_);
  if (end != nullptr && find_gap(catalog, chain_of(*end)) == nullptr) {
    chain_ = end->chain;
    auto resumed =
        start_after(gtid_in(*end, end->last), end->last_fingerprint, end->last_time, now);
    const bool backup_is_later = backup->rank() > end->chain && backup->rank() >= end->end_time();
    if (!is_binlog_gap(resumed) || !backup_is_later) return resumed;
  }
  if (backup->fingerprint.empty()) {
    return binlog_gap("backup " + backup->id() + " has no binlog position");
  }
  chain_ = backup->rank();
  return start_after(backup->gtid, backup->fingerprint,
                     std::chrono::floor<std::chrono::seconds>(std::min(backup->time, now.utc)),
                     now);
}

Result<void> Archiver::start_after(const std::string& gtid, const std::string& fingerprint,
                                   Utc time, Now now) {
  ASSIGN_OR_RETURN(const auto point, find_in_history(directory_, gtid, fingerprint));
  if (!point) {
    if (!behind_since_) behind_since_ = now.tick;
    if (now.tick - *behind_since_ < kMaxTimeBehindArchive) return {};
    return binlog_gap("this member's binlogs end before GTID " + gtid);
  }
  behind_since_.reset();
  Batch batch = Batch::after(*point, time);
  // The transactions before a gap are still worth archiving.
  if (auto read = batch.extend(directory_, now.utc); !read && batch.empty()) return read;
  pending_ = std::move(batch);
  run_ = {.since = point->gtid.sequence, .last = point->gtid.sequence};
  return {};
}

Result<void> Archiver::upload(Catalog& catalog, const Batch& batch) {
  SegmentRecord segment{.snapshot = {},
                        .timeline = timeline_,
                        .chain = chain_,
                        .domain = batch.to.gtid.domain,
                        .server_id = batch.to.gtid.server_id,
                        .first = batch.from.gtid.sequence + 1,
                        .last = batch.to.gtid.sequence,
                        .first_time = batch.first_time,
                        .last_time = batch.last_time,
                        .previous_fingerprint = batch.from.fingerprint,
                        .last_fingerprint = batch.to.fingerprint};
  ASSIGN_OR_RETURN(segment.digest, digest_history(directory_, batch.from, batch.to));
  ASSIGN_OR_RETURN(segment.snapshot, repository_.upload(segment, [&](int pipe) {
    return copy_history(directory_, batch.from, batch.to, pipe);
  }));
  const auto order = [](const SegmentRecord& s) { return std::tie(s.timeline, s.first, s.last); };
  catalog.segments.insert(std::ranges::upper_bound(catalog.segments, order(segment), {}, order),
                          segment);
  return {};
}

}  // namespace skep::backup
