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

/// Restores a backup, rolls it forward to the next one or to the end of the archive, and records
/// how far it got.
Result<protocol::BackupJobResult> replay_backup(const JobContext& job);

/// Like replay_backup(), and then checks all tables. It first reads damaged segments again.
Result<protocol::BackupJobResult> verify_backup(const JobContext& job);

/// Reads the next part of the binlog archive back, and records what is damaged. That is no failure
/// of the job.
Result<protocol::BackupJobResult> read_archive(const JobContext& job);

/// Replaces VOLUME/staged with a data directory at the target, which has a new state UUID. The
/// directory appears only once it is complete and on disk. It has the identity of the site that the
/// job seeds, or else of the node's own, and no position of a follower.
Result<protocol::BackupJobResult> stage_restore(const JobContext& job);

/// Copies the tables of one database, as they were at the target, into a new database of the live
/// cluster. Fails with Reason::DatabaseExists or Reason::DatabaseNotInBackup.
Result<protocol::BackupJobResult> extract_database(const JobContext& job);

/// Runs Repository::repair() for the operator. Only on request does it remove what is lost.
Result<protocol::BackupJobResult> repair_repository(const JobContext& job);

}  // namespace skep::backup
