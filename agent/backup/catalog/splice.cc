#include "agent/backup/catalog/splice.h"

#include <fmt/format.h>

#include "agent/backup/catalog/ranges.h"
#include "common/explanation.h"
#include "common/reasons/backup.h"

namespace skep::backup {

Error archive_mismatch(std::string evidence) {
  return refusal(Reason::BinlogArchiveMismatch, "the archived binlogs cannot be used",
                 {"They are malformed, or belong to another history than the backup.",
                  {std::move(evidence)},
                  {"Choose an earlier target, or restore a backup alone: skep restore BACKUP"}});
}

Splice::Splice(const BackupRecord& backup)
    : sequence_(sequence_of(backup.gtid)),
      fingerprint_(backup.fingerprint),
      imported_gtid_(backup.imported_gtid) {}

Result<void> Splice::enter(const SegmentRecord& segment) {
  connected_ = false;
  return connect(segment.first - 1, segment.previous_fingerprint);
}

Result<void> Splice::pass(const binlog::Transaction& transaction) {
  if (!transaction.is_of_cluster()) {
    if (connected_ && to_string(transaction.gtid) == imported_gtid_) imported_gtid_.clear();
    return {};
  }
  if (!connected_) return connect(transaction.gtid.sequence, transaction.fingerprint);
  if (!imported_gtid_.empty()) return archive_mismatch("GTID " + imported_gtid_ + " is missing");
  if (transaction.is_half_alter) {  // Skep 1.0 archived these.
    return archive_mismatch("GTID " + to_string(transaction.gtid) + " is only half of an ALTER");
  }
  sequence_ = transaction.gtid.sequence;
  fingerprint_ = transaction.fingerprint;
  return {};
}

Result<void> Splice::connect(std::uint64_t sequence, const std::string& fingerprint) {
  if (sequence < sequence_) return {};
  connected_ = sequence == sequence_ && binlog::is_same_transaction(fingerprint, fingerprint_);
  if (connected_) return {};
  return archive_mismatch(fmt::format("expected transaction {} ({}), but found {} ({})", sequence_,
                                      fingerprint_, sequence, fingerprint));
}

}  // namespace skep::backup
