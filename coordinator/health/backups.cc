#include "coordinator/health/backups.h"

#include <algorithm>

#include "common/reasons/backup.h"

namespace skep::coordinator {
namespace {

using protocol::BackupActivity;

/// One failure is normal when a member restarts. It counts if no retry has succeeded by then.
constexpr Duration kBackupRetryTime = std::chrono::minutes(5);
constexpr Duration kMaxArchiveLag = std::chrono::minutes(2);
/// How long due work may wait, and how long if a job is running, which may be that work.
constexpr Duration kMaxBackupDelay = std::chrono::hours(1);
constexpr Duration kMaxBackupJobTime = std::chrono::hours(24);

void add_backup_warning(BackupView& view, ActiveCondition warning) {
  if (std::ranges::count(view.warnings, warning.reason, &ActiveCondition::reason) > 0) return;
  warning.severity = Severity::Warning;
  view.warnings.push_back(std::move(warning));
}

std::string describe_failed_activity(BackupActivity activity) {
  switch (activity) {
    case BackupActivity::Service:
      return "cannot take part in backups";
    case BackupActivity::Repository:
      return "cannot use the backup repository";
    case BackupActivity::Archive:
      return "cannot archive binlogs";
    case BackupActivity::Create:
      return "cannot make a backup";
    case BackupActivity::Verify:
      return "cannot verify the backup";
    case BackupActivity::Prune:
    case BackupActivity::Merge:
      return "cannot prune the repository";
    case BackupActivity::State:
      return "cannot save the coordinator's state";
  }
  return "";
}

void check_backup_service(const NodeState& node, Utc now, BackupView& view) {
  const protocol::BackupStatus& status = *node.health->backup;
  for (const protocol::BackupProblem& problem : status.problems) {
    const Duration duration = std::max(now - problem.since, Duration{0});
    if (status.alive && problem.failures < 2 && duration < kBackupRetryTime) continue;
    add_backup_warning(
        view, {.reason = problem.reason,
               .message = node.name.value + " " + describe_failed_activity(problem.activity) +
                          ": " + problem.message,
               .duration = duration,
               .explanation = problem.explanation});
  }
}

void check_repository_contents(Utc now, BackupView& view) {
  const auto& gap = view.repository->last_gap;
  if (gap && !gap->to) {
    add_backup_warning(
        view, {.reason = Reason::BinlogGap,
               .message = "nothing after " + format_rfc3339(gap->from) + " can be restored yet",
               .duration = now - gap->from,
               .explanation = {.cause = "No member can continue the archive.",
                               .fix = {"skep backup create  # unless one is already running"}}});
  }
  const auto& last = view.repository->last_backup;
  if (last && last->verification && !last->verification->passed) {
    add_backup_warning(view,
                       {.reason = Reason::LastBackupUnusable,
                        .message = "the last backup, " + last->id + ", failed its verification",
                        .duration = now - last->verification->time,
                        .explanation = {.evidence = {last->verification->message},
                                        .fix = {"skep backup create", "skep backup verify"}}});
  }
  if (!last && !view.repository->next_backup && !view.job) {
    add_backup_warning(view, {.reason = Reason::BackupOverdue,
                              .message = "there is no backup, and none is scheduled",
                              .explanation = {.fix = {"skep backup create"}}});
  }
}

/// Finds work that is late although nothing has failed.
void check_backup_delays(Utc now, BackupView& view) {
  const std::string log = "skep ssh " + view.node.value + " -- journalctl -u skep-backup -n 50";
  const auto check_due = [&](std::optional<Utc> due, const std::string& work) {
    if (!due || now - *due <= (view.job ? kMaxBackupJobTime : kMaxBackupDelay)) return;
    add_backup_warning(view, {.reason = Reason::BackupOverdue,
                              .message = work + " was due at " + format_rfc3339(*due),
                              .duration = now - *due,
                              .explanation = {.fix = {log}}});
  };
  check_due(view.repository->next_backup, "a backup");
  check_due(view.repository->next_verification, "a verification");
  if (view.archive_lag > kMaxArchiveLag) {
    add_backup_warning(
        view, {.reason = Reason::BinlogArchiveLagging,
               .message = "recent commits are not in the backup repository yet",
               .duration = *view.archive_lag,
               .explanation = {.cause = "Uploads are too slow, or wait for a prune to finish.",
                               .fix = {log}}});
  }
}

}  // namespace

BackupView assess_backups(const Fleet& fleet, bool configured, Utc now) {
  BackupView view{.configured = configured};
  if (!configured) {
    add_backup_warning(
        view, {.reason = Reason::NoBackups,
               .message = "this cluster has no backups. Set backup.repository in skep.yaml"});
    return view;
  }
  for (const NodeState& node : fleet.nodes) {
    if (node.phase != Phase::Online || !node.health || !node.health->backup) continue;
    check_backup_service(node, now, view);
    const protocol::BackupStatus& status = *node.health->backup;
    if (status.job) view.job = status.job;
    // While the repository is unreachable, only a former backup node may know its contents.
    if (!view.repository) view.repository = status.repository;
    if (!status.is_backup_node || view.archive_lag) continue;
    view.node = node.name;
    if (status.repository) view.repository = status.repository;
    view.archive_lag = status.archive_lag;
  }
  if (!view.repository) return view;
  check_repository_contents(now, view);
  if (view.warnings.empty()) check_backup_delays(now, view);
  return view;
}

}  // namespace skep::coordinator
