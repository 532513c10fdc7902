// Follows overlapping segments from a backup on. It tells new transactions from repeated ones, and
// verifies by fingerprint that each segment continues what came before it.

#pragma once

#include <cstdint>
#include <string>

#include "agent/backup/binlog/transactions.h"
#include "agent/backup/catalog/catalog.h"
#include "common/result.h"

namespace skep::backup {

/// Returns an error with Reason::BinlogArchiveMismatch.
Error archive_mismatch(std::string evidence);

/// Errors come from archive_mismatch().
class Splice {
 public:
  explicit Splice(const BackupRecord& backup);

  /// Call it before the transactions of each segment.
  Result<void> enter(const SegmentRecord& segment);

  /// Returns whether the next transaction is one that has to be replayed.
  bool next_is_new() const { return connected_ && imported_gtid_.empty(); }

  Result<void> pass(const binlog::Transaction& transaction);

  /// Returns the GTID sequence number that has been reached.
  std::uint64_t sequence() const { return sequence_; }

 private:
  Result<void> connect(std::uint64_t sequence, const std::string& fingerprint);

  std::uint64_t sequence_;
  std::string fingerprint_;
  std::string imported_gtid_;  // The backup includes imported transactions up to this one.
  bool connected_ = false;     // The current segment has passed `sequence_`.
};

}  // namespace skep::backup
