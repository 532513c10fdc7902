#include "coordinator/service/scheduled_pruner.h"

#include "common/explanation.h"
#include "common/log.h"
#include "coordinator/backup/pruning.h"
#include "coordinator/cluster/applied_config.h"

namespace skep::coordinator {
namespace {

constexpr Duration kPruneCheckInterval{10'000};

std::optional<protocol::BackupJobRequest> due_job(const PruneHistory& history,
                                                  const protocol::RepositorySummary& repository,
                                                  Utc now) {
  using protocol::BackupJobRequest;
  if (is_repair_due(history, repository.failures, now))
    return BackupJobRequest{.kind = protocol::BackupJobKind::Repair, .after_damage = true};
  if (const auto kind = due_prune_job(history, now)) return BackupJobRequest{.kind = *kind};
  return std::nullopt;
}

}  // namespace

void ScheduledPruner::update(const ClusterContext& context, const Facts& facts, const View& view,
                             Now now) {
  const bool is_running = job_.valid() && job_.wait_for(Duration{0}) != std::future_status::ready;
  if (is_running || now.tick < check_at_) return;
  check_at_ = now.tick + kPruneCheckInterval;
  // A node's job holds a lock, or soon needs one.
  if (!view.backups.repository || view.backups.job || current_operation(view) != nullptr) return;
  const auto history = read_prune_history(context);
  const auto due = history ? due_job(*history, *view.backups.repository, now.utc) : std::nullopt;
  if (!due) return;
  ClusterContext applied = context;
  applied.config = applied_config(context);
  const auto access = read_prune_login(context);
  if (!access || !applied.config.backup.prune) return;

  const auto run = [this, applied, settings = prune_settings(applied, facts, *access), job = *due] {
    const auto result = run_job_here(applied, settings, job, {.cancel = &cancel_});
    log::info("backup_job_finished", {{"kind", to_string(job.kind)},
                                      {"outcome", result ? "ok" : one_line(result.error())}});
  };
  job_ = std::async(std::launch::async, run);
}

}  // namespace skep::coordinator
