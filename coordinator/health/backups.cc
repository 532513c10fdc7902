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
/// Trials give way to all other work, and pause for as long as they have run.
constexpr Duration kMaxTrialDelay = std::chrono::hours(48);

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
    case BackupActivity::Replay:
      return "cannot roll a backup forward as a trial";
    case BackupActivity::Read:
      return "cannot read the binlog archive back";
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

/// Reports a restore or a read that has failed, until a later backup has passed verification.
void add_failure_warning(const protocol::ListedFailure& failure, Utc now, BackupView& view) {
  const auto& last = view.repository->last_backup;
  ActiveCondition warning{.reason = failure.reason,
                          .message = "backup " + failure.backup + " cannot be restored",
                          .duration = std::max(now - failure.time, Duration{0}),
                          .explanation = {.evidence = {failure.message}}};
  Explanation& explanation = warning.explanation;
  if (failure.reason == Reason::BinlogArchiveDamaged) {
    warning.message = "a part of the binlog archive cannot be read";
  } else if (failure.reason == Reason::ReplayFailed) {
    warning.message = "backup " + failure.backup + " cannot be rolled forward through its binlogs";
  }
  if (last && !failure.backup.empty() && last->id == failure.backup)
    warning.reason = Reason::LastBackupUnusable;
  if (failure.is_repository_damage()) {
    explanation.cause = "Files in the repository are damaged or missing. ";
    explanation.fix.emplace_back("skep backup repair");
  }
  if (failure.has_new_backup) {
    explanation.cause += "This warning ends once a later backup has passed verification.";
  } else {
    explanation.cause += "There is no later backup yet.";
    explanation.fix.emplace_back("skep backup create  # unless one is already running");
  }
  explanation.fix.emplace_back("skep backup verify");
  explanation.fix.emplace_back("skep backup list  # shows what can still be restored");
  add_backup_warning(view, std::move(warning));
}

void check_repository_contents(Utc now, BackupView& view) {
  const auto& failures = view.repository->failures;
  for (const protocol::ListedFailure& failure : failures) add_failure_warning(failure, now, view);
  const auto& gap = view.repository->last_gap;
  const bool is_explained =
      !std::ranges::all_of(failures, &protocol::ListedFailure::has_new_backup);
  if (gap && !gap->to && !is_explained) {
    add_backup_warning(
        view, {.reason = Reason::BinlogGap,
               .message = "nothing after " + format_rfc3339(gap->from) + " can be restored yet",
               .duration = now - gap->from,
               .explanation = {.cause = "No member can continue the archive.",
                               .fix = {"skep backup create  # unless one is already running"}}});
  }
  const auto& last = view.repository->last_backup;
  // An agent of Skep 1.1 reports no failures.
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
  const auto check_due = [&](std::optional<Utc> due, Duration limit, const std::string& work) {
    if (!due || now - *due <= limit) return;
    add_backup_warning(view, {.reason = Reason::BackupOverdue,
                              .message = work + " was due at " + format_rfc3339(*due),
                              .duration = now - *due,
                              .explanation = {.fix = {log}}});
  };
  const Duration limit = view.job ? kMaxBackupJobTime : kMaxBackupDelay;
  check_due(view.repository->next_backup, limit, "a backup");
  check_due(view.repository->next_verification, limit, "a verification");
  check_due(view.repository->next_replay, kMaxTrialDelay, "a trial replay of a backup");
  check_due(view.repository->next_read, kMaxTrialDelay, "a read of the binlog archive");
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
  // A failure lasts until a verification, and must not hide that the work is late meanwhile.
  const bool has_failing_work = !view.warnings.empty();
  check_repository_contents(now, view);
  if (!has_failing_work) check_backup_delays(now, view);
  return view;
}

}  // namespace skep::coordinator
