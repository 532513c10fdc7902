#include "agent/backup/jobs/prune.h"

#include "agent/backup/plan/retention.h"

namespace skep::backup {

Result<protocol::PruneReport> prune(Repository& repository,
                                    const protocol::BackupSettings& settings, Utc now,
                                    bool dry_run) {
  const auto catalog = repository.catalog();
  if (!catalog) return catalog.error();
  if (auto owned = decide_claim(*catalog, claimant_of(settings)); !owned) return owned.error();
  RetentionPlan plan = plan_retention(*catalog, settings, now);
  plan.report.dry_run = dry_run;
  if (dry_run) return plan.report;
  if (auto forgotten = repository.forget(plan.snapshots); !forgotten) return forgotten.error();
  // Even if the plan is empty: failed uploads and merged segments leave unused data behind.
  if (auto freed = repository.free_space(); !freed) return freed.error();
  return plan.report;
}

}  // namespace skep::backup
