// Reason codes for backups and restores.

#pragma once

#include "common/reason.h"

namespace skep::Reason::inline backup_codes {

constexpr int kList = 15;

// clang-format off
// The backup repository.
REASON(BackupInputUnavailable)  // A file named in the section `backup` is missing or invalid.
REASON(NoBackupNode)  // No node is able to run a backup job.
REASON(RepositoryNotFound)  // The location contains no repository.
REASON(RepositoryNotMounted)  // A repository path is not on a file system of its own.
REASON(RepositoryUnreachable)  // The repository's server does not answer.
REASON(RepositoryStalled)  // restic made no progress, and reported no error.
REASON(RepositoryUntrusted)  // The server's certificate or SSH host key is not the expected one.
REASON(RepositoryAccessDenied)  // The server or file system rejects the login or the request.
REASON(RepositoryPasswordWrong)  // The password does not decrypt the repository.
REASON(RepositoryFull)  // The repository has no space left, or has reached its quota.
REASON(RepositoryCorrupted)  // A file in the repository is damaged or missing.
REASON(RepositoryTampered)  // Snapshots look forged, or come from a wrong clock.
REASON(RepositoryLocked)  // Another process holds a conflicting restic lock.
REASON(RepositoryAppendOnly)  // Nothing can be deleted from the repository.
REASON(RepositoryOfOtherCluster)  // A cluster with another name owns the repository.
REASON(RepositoryAwaitsRestore)  // An earlier cluster with the same name owns the repository.
REASON(RepositoryTakenOver)  // A cluster that was restored from the repository now owns it.
REASON(RepositoryFailed)  // restic failed, and no more specific reason is known.
REASON(PruneOverdue)  // The coordinator has not pruned the repository for two days.
REASON(PruneLoginOnNode)  // The login that may delete backups would be on a node.
REASON(SshClientMissing)  // An SFTP repository needs the ssh program.
REASON(RecoveryKeyInvalid)  // The file is not a recovery key.
REASON(RecoveryKeyMismatch)  // No state in the repository is sealed to this recovery key.
REASON(StateNotInRepository)  // The repository contains no state of the coordinator.

// Switching the cluster to restored data.
REASON(StagedCopyLost)  // The restored copy is no longer on the node that prepared it.
REASON(AwaitingRestoredData)  // The node has not joined since the cluster was restored.
REASON(RestoreNeedsOtherSeries)  // skep.yaml names another release series than the backup has.
REASON(RestoreNeedsOtherSettings)  // The backup needs another value of a fixed server setting.
REASON(BackupSettingsNotApplied)  // The nodes do not use the repository of skep.yaml yet.

// The backup service.
REASON(NoBackups)  // The cluster has no backup repository.
REASON(BackupOverdue)  // A backup or a verification is long past due.
REASON(LastBackupUnusable)  // The newest backup has failed its verification.
REASON(BinlogArchiveDamaged)  // Archived binlogs could not be read back.
REASON(BinlogArchiveLagging)  // Commits have been waiting for minutes to be archived.
REASON(BackupServiceDown)  // skep-backup.service is not running on a data member.
REASON(BackupServiceStalled)  // The backup service runs, but its work makes no progress.
REASON(BackupNodeUnknown)  // The table that names the backup node cannot be read or written.
REASON(BackupJobNotFound)  // The node has no job with this ID.
REASON(BackupJobCanceled)  // The job was canceled before it finished.
REASON(BackupJobInterrupted)  // The job's process was killed, or its service or machine restarted.
REASON(BackupJobStalled)  // The job was ended because it made no progress.
REASON(BackupJobFailed)  // Work of the backup service failed, and no more specific reason is known.
REASON(BackupQueueFull)  // Too many jobs are waiting on the node.

// The binlog archive and restore targets.
REASON(BinlogGap)  // A member's binlogs do not continue the archive.
REASON(BinlogArchiveMismatch)  // Archived binlogs are malformed, or do not continue the backup.
REASON(RestoreTargetOutOfRange)  // No backup and archived binlogs lead to the time or GTID.
REASON(RestoreTargetAmbiguous)  // Several histories have the GTID, or several backups the ID.
REASON(BackupNotFound)  // The repository has no usable backup, or none with the given ID.

// Making backups, and restoring them into a scratch directory.
REASON(BackupToolFailed)  // A MariaDB program of a backup job failed, was killed or could not start.
REASON(BackupRedoOverrun)  // The member overwrote its redo log before the backup had copied it.
REASON(BackupInterrupted)  // A schema change, an SST or the member's state stopped a backup.
REASON(BackupDamaged)  // A backup does not restore to a working database.
REASON(BackupImageMissing)  // The node has no image of the backup's release series.
REASON(ReplayFailed)  // An archived transaction cannot be applied to the restored backup.
REASON(DatabaseNotInBackup)  // The database did not exist at the restore target.
REASON(DatabaseExists)  // The name for a restored database is already in use.
// clang-format on

}  // namespace skep::Reason::inline backup_codes
