// What `skep serve` does on a machine that has a copy of the state, but no ledger: it keeps the
// copy current, alerts if the service is gone, and takes over if it may. policy/standby has the
// rules.

#pragma once

#include <functional>
#include <memory>
#include <string>

#include "coordinator/alerts/alert_dispatcher.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/state/state_file.h"

namespace skep::coordinator {

using ExportReader = std::function<Result<StateFile>()>;

/// Makes the directory a standby's, or gives it a new copy. `read_state` returns an export of the
/// service. Fails with Code::Refused if that is not for a standby, or if the directory has a
/// ledger. Without `read_state`, only checks that the directory has been set up before.
Result<void> prepare_standby(const ClusterContext& context, const ExportReader& read_state);

/// Runs until the directory has a ledger, by a takeover or a promotion, or until SIGTERM or SIGINT.
/// Returns the alerts that are firing, for that ledger. May replace `dispatcher`.
Result<FactUpdates> run_standby(const ClusterContext& context,
                                std::unique_ptr<AlertDispatcher>& dispatcher);

/// What the nodes say about making this machine the one that manages the cluster.
struct PromotionPlan {
  StateFile state;          // The newest that this machine or a node has.
  bool is_ledger = false;   // That is this machine's own ledger.
  Term term = 0;            // The one to continue in.
  std::string doubt{};      // Why `state` may be outdated, or "".
  bool is_managed = false;  // A coordinator is connected to a node, perhaps this machine's.
};

/// Takes a few seconds, or longer if a node does not answer.
Result<PromotionPlan> plan_promotion(const ClusterContext& context);

/// Returns false if this machine is known to manage the cluster already.
bool needs_promotion(const ClusterContext& context, const PromotionPlan& plan);

/// Fails with Reason::StandbyNotReady if the plan's state may be outdated.
Result<void> check_promotion(const PromotionPlan& plan);

/// Creates the ledger for a plan that is not `is_ledger`. The caller holds the coordinator lock.
Result<void> promote_copy(const ClusterContext& context, const PromotionPlan& plan);

}  // namespace skep::coordinator
