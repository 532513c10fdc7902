// The jobs that make and restore backups. See README.md.
//
// Each one can be killed at any moment. Each fails like the repository, with Reason::DiskTooSmall
// or with Reason::BackupToolFailed. Those that restore also fail as in restored_copy.h.

#pragma once

#include "agent/backup/jobs/job_context.h"

namespace skep::backup {

/// Backs up the node's member, which must be Synced. Fails with Reason::BackupInterrupted or
/// Reason::BackupRedoOverrun.
Result<protocol::BackupJobResult> create_backup(const JobContext& job);

/// Restores a backup, replays the start of its binlogs and checks all tables. Records the outcome
/// in the repository, unless the failure says nothing about the backup.
Result<protocol::BackupJobResult> verify_backup(const JobContext& job);

/// Replaces VOLUME/staged with a data directory at the target, which has a new state UUID. The
/// directory appears only once it is complete and on disk.
Result<protocol::BackupJobResult> stage_restore(const JobContext& job);

/// Copies the tables of one database, as they were at the target, into a new database of the live
/// cluster. Fails with Reason::DatabaseExists or Reason::DatabaseNotInBackup.
Result<protocol::BackupJobResult> extract_database(const JobContext& job);

}  // namespace skep::backup
