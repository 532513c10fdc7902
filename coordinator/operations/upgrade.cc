// Moves the members to a later release series of MariaDB, one at a time (galera.md 11).
//
// MariaDB cannot be downgraded, so the first SwitchSeries is the point of no return. Every node is
// validated and checked before it. The backup comes after those checks, so that it is as recent as
// possible. Then each member in turn stops cleanly, starts with the new series and runs
// mariadb-upgrade, before the next one is touched.

#include <algorithm>

#include "common/explanation.h"
#include "common/reasons/operations.h"
#include "coordinator/operations/definitions.h"
#include "coordinator/operations/targets.h"
#include "coordinator/policy/maintenance/pairing.h"
#include "coordinator/policy/spec/server_settings.h"

namespace skep::coordinator::operations {

Result<Plan> plan(const PolicyInput& input, const UpgradeParams& params) {
  using enum StepKind;
  ASSIGN_OR_RETURN(const auto nodes, rollout_order(input));
  const auto has_data = [&](const NodeId& name) { return !input.fleet.find(name)->arbitrator; };

  Plan result{.title = "Upgrade MariaDB from " + params.from.series + " to " + params.to.series,
              .steps = {{AwaitNodes}}};
  for (const NodeId& name : nodes) {
    append_steps(result.steps, name, {ValidateSettings});
    if (has_data(name)) append_steps(result.steps, name, {CheckUpgrade});
  }
  // A node has the new series already if an earlier upgrade has missed some of the others.
  const bool started = data_series(input) == params.to.series;
  if (!started) RETURN_IF_ERROR(check_replicas_have_series(input, params.to.series));
  const bool takes_backup = input.config.backup.enabled &&
                            !input.request.options<UpRequest>().backup_confirmed && !started;
  if (takes_backup) append_steps(result.steps, nodes.front(), {BackUp});
  for (const NodeId& name : nodes) {
    if (node_settings(input.state, name) != params.to)
      append_steps(result.steps, name, {Reserve, AwaitSynced, Drain, Stop, SwitchSeries, Start});
    if (has_data(name)) append_steps(result.steps, name, {UpgradeTables});
  }
  result.steps.push_back({CommitSettings});
  return result;
}

Result<Steps> unwind(const PolicyInput& input, const Operation& operation,
                     const UpgradeParams& params) {
  // If a node has missed the upgrade, the operation must end so that another one can cover it.
  const bool incomplete = operation.steps[operation.current].kind == StepKind::CommitSettings &&
                          std::ranges::any_of(input.fleet.nodes, [&](const NodeState& node) {
                            return node_settings(input.state, node.name) != params.to;
                          });
  const bool is_past_point_of_no_return = data_series(input) == params.to.series;
  if (incomplete || !is_past_point_of_no_return) return Steps{};
  return refusal(Reason::OperationIrreversible,
                 "the upgrade cannot be aborted: a member already has MariaDB " + params.to.series,
                 {.cause = "MariaDB cannot be downgraded.", .fix = {"skep operation resume"}});
}

}  // namespace skep::coordinator::operations
