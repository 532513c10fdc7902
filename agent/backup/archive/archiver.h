// Uploads a member's new transactions to the repository. See README.md.

#pragma once

#include <optional>
#include <string>

#include "agent/backup/archive/batch.h"
#include "agent/backup/repository/repository.h"
#include "agent/backup/schedule/election.h"

namespace skep::backup {

inline constexpr Duration kArchiveInterval = std::chrono::seconds(5);
/// Transactions that only change Skep's own schema wait this long.
inline constexpr Duration kIdleArchiveInterval = std::chrono::minutes(5);

struct ArchiverStatus {
  /// The archive has what applications had committed on this member by then. It advances in an
  /// idle cluster too, and is unset until this archiver has connected to the archive.
  std::optional<Utc> complete_until;
  std::string gtid;  // Of the last archived transaction.
};

/// Keeps no state on disk. Several archivers may run at once: their segments merely overlap.
class Archiver {
 public:
  Archiver(Repository& repository, std::string data_directory, std::string timeline);

  /// Uploads at most one segment, and adds it to `catalog`. Call it every kArchiveInterval. It does
  /// nothing until the timeline has a backup.
  ///
  /// Fails like the repository, or with Reason::BinlogGap if this member cannot continue the
  /// archive. It recovers from that once `catalog` has a new backup.
  Result<void> step(Catalog& catalog, Now now);

  /// Like step(), but uploads everything.
  Result<void> flush(Catalog& catalog, Now now);

  const ArchiverStatus& status() const { return status_; }
  /// Returns what has been uploaded since the archiver connected, or since start_next_run().
  const ArchivedRun& run() const { return run_; }
  void start_next_run() { run_ = {.since = run_.last, .last = run_.last}; }
  /// Returns whether the last segment could not hold all that was waiting.
  bool has_backlog() const { return has_backlog_; }

 private:
  Result<void> advance(Catalog& catalog, Now now, bool force);
  bool agrees_with(const Catalog& catalog) const;

  /// Sets `pending_`, unless there is no backup yet or the member lags behind the archive.
  Result<void> connect(const Catalog& catalog, Now now);
  Result<void> start_after(const std::string& gtid, const std::string& fingerprint, Utc time,
                           Now now);
  Result<void> upload(Catalog& catalog, const Batch& batch);

  Repository& repository_;
  std::string directory_;
  std::string timeline_;

  Utc chain_{};
  std::optional<Batch> pending_;  // Starts where the archive ends.
  BatchMerger merger_;
  std::optional<Tick> last_upload_;  // Since connect().
  std::optional<Tick> behind_since_;
  bool has_backlog_ = false;
  ArchiverStatus status_;
  ArchivedRun run_;
};

}  // namespace skep::backup
