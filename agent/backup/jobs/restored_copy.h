// Restores a backup into the scratch directory: the common part of verify, stage and extract.

#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "agent/backup/archive/findings.h"
#include "agent/backup/archive/resolve.h"
#include "agent/backup/jobs/job_context.h"
#include "agent/backup/scratch/server.h"
#include "protocol/mariadb/gtid.h"

namespace skep::backup {

/// Destroying it removes the server, the container and the files.
struct RestoredCopy {
  std::unique_ptr<ScratchDirectory> scratch;
  std::unique_ptr<Container> container;
  ScratchSizes sizes;
  Duration restore_time{};                   // For the download and the preparation.
  std::optional<ScratchServer> server;       // Unset until something needs it.
  std::optional<protocol::Position> stored;  // What InnoDB had, before any replay.
  protocol::BackupJobResult result;
  /// The last of the cluster's own transactions that roll_forward() has applied, if any.
  std::optional<protocol::Gtid> last_applied{};

  /// Starts `server` unless it is running.
  Result<void> start_server();
};

/// Returns the memory that the node could give to a job, for restore_sizes().
Bytes available_memory();

/// Fails with Reason::RestoreNeedsOtherSettings unless a server with the options `member` can use
/// the unpacked backup in `data`.
Result<void> check_fixed_settings(const std::string& data, const std::vector<std::string>& member);

/// Applies the redo log, and sets `copy.stored` to InnoDB's own position, if it has one.
Result<void> prepare_backup(RestoredCopy& copy);

/// Returns the job's way to record what it finds. `job` must outlive it.
Findings findings_of(const JobContext& job);

/// Resolves the job's target, after checking that this cluster may restore from the repository.
Result<RestorePlan> plan_restore(const JobContext& job, const Catalog& catalog);

/// Downloads and prepares the plan's backup. Fails with Reason::BackupImageMissing,
/// Reason::RestoreNeedsOtherSettings or Reason::BackupDamaged.
Result<RestoredCopy> restore_copy(const JobContext& job, const RestorePlan& plan);

/// Replays the plan's segments on a copy of its backup. If that fails in parallel, it replaces
/// `copy` with a new one and replays serially, so Reason::ReplayFailed is always the outcome of a
/// serial replay. Fails like check_position(), replay_plan() or restore_copy(). Of `copy`, only
/// `last_applied` may be used after a failure.
Result<void> roll_forward(const JobContext& job, const RestorePlan& plan, RestoredCopy& copy);

/// Does both, and records a failure that the backup or the archive is to blame for.
Result<RestoredCopy> restore_to_plan(const JobContext& job, const RestorePlan& plan);

/// Runs CHECK TABLE on all tables, and returns their number. Fails with Reason::BackupDamaged.
Result<std::uint64_t> check_tables(const JobContext& job, RestoredCopy& copy);

/// Fails with Reason::BackupDamaged unless the copy was at the position that `backup` records.
Result<void> check_position(const RestoredCopy& copy, const BackupRecord& backup);

/// Returns a result with the fields that describe `backup`.
protocol::BackupJobResult describe_backup(const BackupRecord& backup);

}  // namespace skep::backup
