// Runs a job of any kind in this process.

#pragma once

#include "agent/backup/jobs/job_context.h"

namespace skep::backup {

Result<protocol::BackupJobResult> run_job(const JobContext& job);

/// Archives everything in the member's binlogs. The member need not be running or be the backup
/// node. Fails like decide_claim() and Archiver::flush().
Result<void> flush_archive(Repository& repository, const protocol::BackupSettings& settings);

}  // namespace skep::backup
