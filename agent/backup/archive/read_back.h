// Reads archived segments back, and records in the repository which of them are damaged.
//
// A damaged segment need not be a loss, because a merged segment and its parts cover the same
// transactions. Reading therefore goes on with whatever else covers them, and otherwise at the next
// backup.

#pragma once

#include <cstdint>
#include <functional>
#include <set>

#include "agent/backup/repository/repository.h"

namespace skep::backup {

/// Returns whether reading a segment that fails with `error` can mean that it is damaged.
bool may_be_damage(const Error& error);

/// All methods fail like the repository. A segment that cannot be read is a result, not an error.
class ArchiveReadBack {
 public:
  /// The findings go into `catalog` at once, and into the repository with record(). `progress`
  /// receives the total size that has been read. The references must outlive the object.
  ArchiveReadBack(Repository& repository, Catalog& catalog, Utc now,
                  std::function<void(Bytes)> progress);

  /// Reads the segments that were damaged before, in case the repository has been repaired.
  Result<void> recheck_damage();

  /// Reads the segments that lead from `backup` to the GTID sequence number `last`.
  Result<void> read_after(const BackupRecord& backup, std::uint64_t last);

  /// Makes continue_pass() start at the beginning of the archive.
  void start_pass();
  /// Reads the next part of what a restore to any point since `window_start` needs. A part is small
  /// enough not to hold up other jobs for long.
  Result<void> continue_pass(Utc window_start);

  /// Adds a ReadingRecord, unless nothing has changed.
  Result<void> record();

  bool has_found_damage() const { return has_found_damage_; }

 private:
  ReadingRecord& reading() { return catalog_.readings.back(); }
  /// Returns whether the segment is sound.
  Result<bool> read(const SegmentRecord& segment);

  Repository& repository_;
  Catalog& catalog_;
  Utc now_;
  std::function<void(Bytes)> progress_;

  std::set<SnapshotId> sound_;
  Bytes size_;  // Of those.
  bool has_changed_ = false;
  bool has_found_damage_ = false;
};

}  // namespace skep::backup
