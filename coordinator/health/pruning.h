// When the coordinator prunes or repairs an append-only repository, and when that is a warning.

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
  Utc failed{};          // The last attempt of `failure`.
  Utc repaired{};        // The last repair that has got to the data, whatever it has found.
  Utc repair_delayed{};  // The last one that has met a lock, or could not reach the repository.
};

void fields(protocol::Is<PruneHistory> auto& m, auto&& f) {
  f("configured", m.configured);
  f("pruned", m.pruned);
  f("merged", m.merged);
  f("failure", m.failure);
  f("failed", m.failed);
  f("repaired", m.repaired);
  f("repair_delayed", m.repair_delayed);
}

/// Returns Prune once a day and Merge once an hour. Failed work is retried after five minutes, and
/// then less and less often.
std::optional<protocol::BackupJobKind> due_prune_job(const PruneHistory& history, Utc now);

/// Returns whether one of `failures` is damage that no repair has dealt with. Until then, the nodes
/// cannot make a backup that is free of it. A repair reads everything, and any node can report
/// damage, so there is at most one an hour.
bool is_repair_due(const PruneHistory& history,
                   const std::vector<protocol::ListedFailure>& failures, Utc now);

/// Notes a repair that has ended at `now`, whoever has started it.
void record_repair(PruneHistory& history, const Result<void>& outcome, Utc now);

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
