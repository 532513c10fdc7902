#include "agent/backup/jobs/run_job.h"

#include "agent/backup/archive/archiver.h"
#include "agent/backup/jobs/jobs.h"
#include "agent/backup/jobs/prune.h"
#include "agent/backup/member/member_sql.h"

namespace skep::backup {
namespace {

using protocol::BackupJobResult;

Result<Catalog> own_catalog(Repository& repository, const protocol::BackupSettings& settings) {
  ASSIGN_OR_RETURN(auto catalog, repository.catalog());
  RETURN_IF_ERROR(decide_claim(catalog, claimant_of(settings)));
  return catalog;
}

Result<BackupJobResult> run_prune(const JobContext& job) {
  job.progress("pruning", {}, {});
  ASSIGN_OR_RETURN(auto report,
                   prune(job.repository, job.settings, SystemClock().now().utc, job.request));
  return BackupJobResult{.pruned = std::move(report)};
}

Result<BackupJobResult> run_merge(const JobContext& job) {
  job.progress("merging binlog segments", {}, {});
  RETURN_IF_ERROR(merge(job.repository, job.settings, SystemClock().now().utc));
  return BackupJobResult{};
}

Result<BackupJobResult> run_flush(const JobContext& job) {
  job.progress("archiving binlogs", {}, {});
  // A running member first applies what the others have committed.
  (void)run_sql(job.settings.paths.socket, {"SET SESSION wsrep_sync_wait = 1", "SELECT 1"});
  RETURN_IF_ERROR(flush_archive(job.repository, job.settings));
  return BackupJobResult{};
}

}  // namespace

Result<BackupJobResult> run_job(const JobContext& job) {
  using enum protocol::BackupJobKind;
  switch (job.request.kind) {
    case Create:
      return create_backup(job);
    case Verify:
      return verify_backup(job);
    case Replay:
      return replay_backup(job);
    case Read:
      return read_archive(job);
    case Prune:
      return run_prune(job);
    case Merge:
      return run_merge(job);
    case Stage:
      return stage_restore(job);
    case Extract:
      return extract_database(job);
    case Repair:
      return repair_repository(job);
    case Flush:
      break;
  }
  return run_flush(job);
}

Result<void> flush_archive(Repository& repository, const protocol::BackupSettings& settings) {
  if (!settings.backup.archive_binlogs || settings.state_uuid.empty()) return {};
  ASSIGN_OR_RETURN(auto catalog, own_catalog(repository, settings));
  return Archiver(repository, settings.paths.volume + "/data", settings.state_uuid)
      .flush(catalog, SystemClock().now());
}

}  // namespace skep::backup
