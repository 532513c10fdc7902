// Repairs the repository, and says what is lost.

#include "agent/backup/jobs/jobs.h"
#include "agent/backup/restic/reports.h"

namespace skep::backup {

Result<protocol::BackupJobResult> repair_repository(const JobContext& job) {
  const protocol::RepositoryRepairRequest& request = job.request.repair;
  const auto on_phase = [&](std::string_view phase) { job.progress(phase, {}, {}); };
  ASSIGN_OR_RETURN(auto outcome, job.repository.repair({.by_operator = !job.request.after_damage,
                                                        .has_other_jobs = request.has_other_jobs,
                                                        .on_phase = on_phase}));
  protocol::RepositoryRepairReport report{.actions = std::move(outcome.actions)};
  if (outcome.lost.empty()) return protocol::BackupJobResult{.repaired = report};
  ASSIGN_OR_RETURN(const auto catalog, job.repository.catalog());
  report.lost = describe_lost(catalog, outcome.lost);
  if (request.forgets_lost) {
    on_phase("removing what is lost");
    RETURN_IF_ERROR(check_may_restore(catalog, job.settings.cluster_name));
    RETURN_IF_ERROR(job.repository.forget(outcome.lost));
    report.forgot_lost = true;
  }
  return protocol::BackupJobResult{.repaired = report};
}

}  // namespace skep::backup
