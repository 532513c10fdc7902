// `skep restart`: restarts members one at a time, and stops at the first failure.
//
// Start ends only when the member is serving again, so the next one is not reserved before that,
// and whatever breaks one member does not reach the others. Packages are updated and the machine is
// rebooted while the member is stopped, so neither can interrupt it.

#include "coordinator/operations/definitions.h"
#include "coordinator/operations/targets.h"

namespace skep::coordinator::operations {

Result<Plan> plan(const PolicyInput& input, const RestartParams& params) {
  RETURN_IF_ERROR(require_running_cluster(input));
  ASSIGN_OR_RETURN(const auto nodes, rolling_order(input, params.nodes));

  Plan result{.title = (params.reboot ? "Reboot " : "Restart ") + join_names(nodes)};
  for (const NodeId& node : nodes) {
    append_steps(result.steps, node, {StepKind::Reserve, StepKind::Drain, StepKind::Stop});
    if (params.update_packages) append_steps(result.steps, node, {StepKind::UpdatePackages});
    if (params.reboot) append_steps(result.steps, node, {StepKind::Reboot});
    append_steps(result.steps, node, {StepKind::Start});
  }
  return result;
}

/// A member rejoins by itself, but the only one needs the coordinator to bootstrap it.
Result<Steps> unwind(const PolicyInput& input, const Operation& operation, const RestartParams&) {
  const Step& step = operation.steps[operation.current];
  const bool stopped = input.state.get(fact::kMaintenance.of(step.node)) == Maintenance::Stopped;
  if (stopped && input.fleet.nodes.size() == 1) return Steps{{StepKind::Start, step.node}};
  // A machine that is rebooting would miss the spec that lets its member run again.
  return step.kind == StepKind::Reboot && step.state == StepState::Running ? Steps{step} : Steps{};
}

}  // namespace skep::coordinator::operations
