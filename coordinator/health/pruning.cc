#include "coordinator/health/pruning.h"

#include <algorithm>

#include "common/explanation.h"
#include "common/reasons/backup.h"

namespace skep::coordinator {
namespace {

constexpr Duration kPruneInterval = std::chrono::days(1);
constexpr Duration kMergeInterval = std::chrono::hours(1);
constexpr Duration kMinRepairInterval = std::chrono::hours(1);
constexpr Duration kFirstPruneRetry = std::chrono::minutes(5);
constexpr std::uint32_t kMaxPruneRetryDoublings = 6;

/// A time in the future is from a clock that was wrong, and must not put off the work.
bool has_elapsed(Duration interval, Utc since, Utc now) {
  return now < since || now - since >= interval;
}

/// One such failure is normal: a backup can start at the same time.
bool may_be_brief(ReasonCode reason) {
  return reason == Reason::RepositoryLocked || reason == Reason::RepositoryUnreachable;
}

ActiveCondition prune_warning(ReasonCode reason, std::string message, Duration duration,
                              Explanation explanation) {
  return {.severity = Severity::Warning,
          .reason = reason,
          .message = std::move(message),
          .duration = std::max(duration, Duration{0}),
          .explanation = std::move(explanation)};
}

}  // namespace

std::optional<protocol::BackupJobKind> due_prune_job(const PruneHistory& history, Utc now) {
  if (const auto& failure = history.failure) {
    const std::uint32_t doublings = std::min(failure->failures - 1, kMaxPruneRetryDoublings);
    if (!has_elapsed(kFirstPruneRetry * (1 << doublings), history.failed, now)) return std::nullopt;
    const bool was_prune = failure->activity == protocol::BackupActivity::Prune;
    return was_prune ? protocol::BackupJobKind::Prune : protocol::BackupJobKind::Merge;
  }
  if (has_elapsed(kPruneInterval, history.pruned, now)) return protocol::BackupJobKind::Prune;
  if (has_elapsed(kMergeInterval, history.merged, now)) return protocol::BackupJobKind::Merge;
  return std::nullopt;
}

bool is_repair_due(const PruneHistory& history,
                   const std::vector<protocol::ListedFailure>& failures, Utc now) {
  const bool has_new_damage = std::ranges::any_of(failures, [&](const auto& failure) {
    return failure.is_repository_damage() &&
           (failure.time > history.repaired || history.repaired > now);
  });
  return has_new_damage && has_elapsed(kMinRepairInterval, history.repaired, now) &&
         has_elapsed(kFirstPruneRetry, history.repair_delayed, now);
}

void record_repair(PruneHistory& history, const Result<void>& outcome, Utc now) {
  const bool is_delayed = !outcome && may_be_brief(outcome.error().reason);
  (is_delayed ? history.repair_delayed : history.repaired) = now;
}

void record_prune_job(PruneHistory& history, const protocol::BackupJobRequest& request,
                      const Result<void>& outcome, Utc now) {
  using protocol::BackupActivity;
  if (request.dry_run) return;
  auto& failure = history.failure;
  const auto end_failure = [&](ReasonCode reason) {
    if (outcome && failure && failure->reason == reason) failure.reset();
  };
  if (!request.remove.empty() || !request.accept.empty())
    return end_failure(Reason::RepositoryTampered);
  if (request.kind == protocol::BackupJobKind::Repair) {
    end_failure(Reason::RepositoryCorrupted);
    return end_failure(Reason::RepositoryLocked);
  }
  const bool is_prune = request.kind == protocol::BackupJobKind::Prune;
  if (outcome) {
    (is_prune ? history.pruned : history.merged) = now;
    if (is_prune || (failure && failure->activity == BackupActivity::Merge)) failure.reset();
    return;
  }
  const Error& error = outcome.error();
  history.failed = now;
  failure = protocol::BackupProblem{
      .activity = is_prune ? BackupActivity::Prune : BackupActivity::Merge,
      .since = failure ? failure->since : now,
      .failures = failure ? failure->failures + 1 : 1,
      .reason = error.reason == Reason::None ? Reason::BackupJobFailed : error.reason,
      .message = error.message,
      .explanation = error.explanation};
}

std::optional<ActiveCondition> assess_pruning(const std::optional<PruneHistory>& history,
                                              bool is_on_node, Utc now) {
  if (is_on_node) {
    const Error error = prune_on_node_error();
    return prune_warning(error.reason, error.message, {}, error.explanation);
  }
  if (!history) {
    return prune_warning(
        Reason::PruneOverdue, "this coordinator cannot prune the backup repository", {},
        {.cause = "The login of backup.prune is not part of an exported state or of a standby's.",
         .fix = {"Put the files that backup.prune names on this computer.", "sudo skep up"}});
  }
  const auto& failure = history->failure;
  if (failure && (failure->failures > 1 || !may_be_brief(failure->reason))) {
    Explanation explanation = failure->explanation;
    explanation.fix.emplace_back("skep backup prune  # to try again now");
    return prune_warning(failure->reason,
                         "the coordinator cannot prune the repository: " + failure->message,
                         now - failure->since, std::move(explanation));
  }
  const Utc due = std::max(history->pruned, history->configured) + kPruneInterval;
  if (now - due < kPruneInterval) return std::nullopt;
  return prune_warning(
      Reason::PruneOverdue, "a prune was due at " + format_rfc3339(due), now - due,
      {.cause =
           "Only `skep serve` prunes on schedule. The repository grows, and uploads slow down.",
       .fix = {"skep backup prune", "sudo skep serve --install"}});
}

Error prune_on_node_error() {
  return refusal(
      Reason::PruneLoginOnNode, "the coordinator runs on a node, so it does not prune",
      {.cause =
           "An intruder on this node could read the login of backup.prune, and delete all backups.",
       .fix = {"Move the coordinator to a machine that is not a node, and change that login."}});
}

}  // namespace skep::coordinator
