#include "agent/backup/jobs/prune.h"

#include "agent/backup/plan/retention.h"

namespace skep::backup {

Result<protocol::PruneReport> prune(Repository& repository,
                                    const protocol::BackupSettings& settings, Utc now,
                                    bool dry_run) {
  ASSIGN_OR_RETURN(const auto catalog, repository.catalog());
  RETURN_IF_ERROR(decide_claim(catalog, claimant_of(settings)));
  RetentionPlan plan = plan_retention(catalog, settings, now);
  plan.report.dry_run = dry_run;
  if (dry_run) return plan.report;
  RETURN_IF_ERROR(repository.forget(plan.snapshots));
  // Even if the plan is empty: failed uploads and merged segments leave unused data behind.
  RETURN_IF_ERROR(repository.free_space());
  return plan.report;
}

}  // namespace skep::backup
