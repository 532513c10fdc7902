// When the coordinator prunes an append-only repository, and when that is a warning.

#pragma once

#include <optional>
#include <vector>

#include "coordinator/model/view/verdict.h"
#include "protocol/backup/status.h"

namespace skep::coordinator {

/// Times are by the coordinator's clock.
struct PruneHistory {
  Utc configured{};  // When backup.prune was first applied.
  Utc pruned{};      // These two are the last successes, or zero.
  Utc merged{};
  std::optional<protocol::BackupProblem> failure{};
  Utc failed{};  // The last attempt of `failure`.
};

void fields(protocol::Is<PruneHistory> auto& m, auto&& f) {
  f("configured", m.configured);
  f("pruned", m.pruned);
  f("merged", m.merged);
  f("failure", m.failure);
  f("failed", m.failed);
}

/// Returns Prune once a day and Merge once an hour. Failed work is retried after five minutes, and
/// then less and less often.
std::optional<protocol::BackupJobKind> due_prune_job(const PruneHistory& history, Utc now);

/// Adds the outcome of a Prune or a Merge. A Repair, or a Prune of named snapshots, only ends a
/// failure that it can fix.
void record_prune_job(PruneHistory& history, const protocol::BackupJobRequest& request,
                      const Result<void>& outcome, Utc now);

/// Returns the warning for a cluster with backup.prune, if there is one. `history` is unset if this
/// coordinator has no copy of the login.
std::optional<ActiveCondition> assess_pruning(const std::optional<PruneHistory>& history,
                                              bool is_on_node, Utc now);

/// Returns the error, with Reason::PruneLoginOnNode, for a coordinator that runs on a node.
Error prune_on_node_error();

}  // namespace skep::coordinator
