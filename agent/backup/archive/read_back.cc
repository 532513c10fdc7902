#include "agent/backup/archive/read_back.h"

#include <fmt/format.h>

#include <algorithm>

#include "agent/backup/archive/segment_reader.h"
#include "agent/backup/catalog/evidence.h"
#include "agent/backup/catalog/ranges.h"
#include "agent/backup/restic/errors.h"
#include "agent/backup/schedule/trials.h"
#include "common/reasons/backup.h"

namespace skep::backup {
namespace {

/// One part of a pass takes a minute or two.
constexpr std::size_t kMaxSegmentsPerPart = 200;
constexpr Bytes kMaxPartSize = gib(2);
/// Their IDs have to fit into one argument of restic. Even the loss of all files needs only a few
/// for each backup, because nothing behind a hole is read.
constexpr std::size_t kMaxDamagedSegments = 500;

Result<void> read_whole_segment(Repository& repository, const SegmentRecord& segment) {
  const auto skip = [](const binlog::Transaction&) { return binlog::Next::Continue; };
  auto result = read_segment(repository, segment, {skip});
  // A prune can move the data while it is being read.
  if (!result && may_be_damage(result.error())) result = read_segment(repository, segment, {skip});
  return result;
}

std::string describe_damage(const SegmentRecord& segment, const Error& error) {
  const auto& evidence = error.explanation.evidence;
  return fmt::format("GTID {} to {}, written until {}: {}", gtid_in(segment, segment.first),
                     gtid_in(segment, segment.last), format_rfc3339(segment.last_time),
                     evidence.empty() ? error.message : evidence.front());
}

}  // namespace

bool may_be_damage(const Error& error) {
  return error.reason == Reason::RepositoryCorrupted ||
         error.reason == Reason::BinlogArchiveMismatch;
}

ArchiveReadBack::ArchiveReadBack(Repository& repository, Catalog& catalog, Utc now,
                                 std::function<void(Bytes)> progress)
    : repository_(repository), catalog_(catalog), now_(now), progress_(std::move(progress)) {
  catalog_.readings.push_back(catalog_.readings.empty() ? ReadingRecord{} : reading());
  if (reading().number < UINT64_MAX) ++reading().number;
}

Result<bool> ArchiveReadBack::read(const SegmentRecord& segment) {
  const SnapshotId& id = segment.snapshot.id;
  if (sound_.contains(id)) return true;
  const auto result = read_whole_segment(repository_, segment);
  std::vector<SnapshotId>& damaged = reading().damaged;
  // A snapshot that is gone has been merged or pruned since the catalog was listed.
  if (result || result.error().code == Code::NotFound) {
    has_changed_ = std::erase(damaged, id) > 0 || has_changed_;
    sound_.insert(id);
    size_.count += segment.snapshot.size.count;
    progress_(size_);
    return true;
  }
  if (!may_be_damage(result.error())) return result.error();
  progress_(size_);
  if (is_damaged(catalog_, segment)) return false;
  if (damaged.size() >= kMaxDamagedSegments)
    return repository_error(Reason::RepositoryCorrupted,
                            {describe_damage(segment, result.error())});
  damaged.insert(std::ranges::upper_bound(damaged, id), id);
  reading().damage_time = now_;
  reading().message = describe_damage(segment, result.error());
  has_changed_ = has_found_damage_ = true;
  return false;
}

Result<void> ArchiveReadBack::recheck_damage() {
  std::vector<SnapshotId> still_damaged;
  for (const SegmentRecord& segment : catalog_.segments) {
    if (!is_damaged(catalog_, segment)) continue;
    ASSIGN_OR_RETURN(const bool is_sound, read(segment));
    if (!is_sound) still_damaged.push_back(segment.snapshot.id);
  }
  // This also drops those that are no longer in the catalog.
  std::ranges::sort(still_damaged);
  has_changed_ = has_changed_ || still_damaged != reading().damaged;
  reading().damaged = std::move(still_damaged);
  return {};
}

Result<void> ArchiveReadBack::read_after(const BackupRecord& backup, std::uint64_t last) {
  for (bool is_sound = false; !is_sound;) {
    is_sound = true;
    std::uint64_t reached = sequence_of(backup.gtid);
    for (const SegmentRecord* segment : segments_after(catalog_, backup, Segments::Undamaged)) {
      if (reached >= last || !is_sound) break;
      ASSIGN_OR_RETURN(is_sound, read(*segment));
      reached = segment->last;
    }
  }
  return {};
}

void ArchiveReadBack::start_pass() {
  reading().pass = now_;
  reading().chain = {};
  reading().sequence = 0;
  reading().has_more = has_changed_ = true;
}

Result<void> ArchiveReadBack::continue_pass(Utc window_start) {
  reading().has_more = has_changed_ = true;
  for (bool is_sound = false; !is_sound;) {
    is_sound = true;
    for (const SegmentRecord* segment : unread_segments(catalog_, window_start)) {
      if (sound_.size() >= kMaxSegmentsPerPart || size_ >= kMaxPartSize) return {};
      ASSIGN_OR_RETURN(is_sound, read(*segment));
      if (!is_sound) break;
      reading().chain = segment->chain;
      reading().sequence = segment->last;
    }
  }
  reading().has_more = false;
  reading().finished_pass = reading().pass;
  return {};
}

Result<void> ArchiveReadBack::record() {
  if (!has_changed_) return {};
  RETURN_IF_ERROR(repository_.add(reading()));
  has_changed_ = false;
  return {};
}

}  // namespace skep::backup
