// Rolls out MariaDB settings, or an image of the same release series. A failure rolls them back.
//
// Validation comes first, and rejects most mistakes before any member is touched. It cannot prove
// that a member starts, so the members then change one at a time, each after the one before it is
// serving again. The cluster's own settings change last, so a node that is added meanwhile starts
// with settings that are known to work.

#include <algorithm>

#include "coordinator/operations/definitions.h"
#include "coordinator/operations/targets.h"
#include "coordinator/policy/maintenance/permit.h"
#include "coordinator/policy/spec/server_settings.h"

namespace skep::coordinator::operations {
namespace {

/// An arbitrator has no online changes, and of the settings it uses only the membership timers.
bool must_restart(const NodeState& node, const protocol::ServerSettings& current,
                  const ReconfigureParams& params) {
  if (node.arbitrator) {
    return current.image != params.to.image || protocol::membership_timers(current.settings) !=
                                                   protocol::membership_timers(params.to.settings);
  }
  // An online change sets only the variables in which `from` and `to` differ.
  return current != params.from || protocol::needs_restart(params.from, params.to);
}

/// Appends the steps that give `node` its previous settings, and put it back into service.
void append_rollback(Steps& steps, const PolicyInput& input, const NodeState& node,
                     const ReconfigureParams& params) {
  using enum StepKind;
  const bool changed =
      params.from != params.to && node_settings(input.state, node.name) == params.to;
  const bool down = node.phase != Phase::Online || crash_loop_report(node) != nullptr ||
                    (node.health && !node.health->galera.container_running);
  if (!changed) {
    // The rollout may have drained or stopped it, without getting as far as its settings.
    if (input.state.has(fact::kMaintenance.of(node.name)))
      append_steps(steps, node.name, {RestoreSettings});
  } else if (!must_restart(node, params.from, params)) {
    append_steps(steps, node.name, {RestoreOnline});
  } else if (down) {
    // It has no service to lose, so it does not wait until the cluster can spare it.
    append_steps(steps, node.name, {RestoreSettings});
  } else {
    append_steps(steps, node.name, {Reserve, Drain, Stop, RestoreSettings});
  }
}

}  // namespace

Result<Plan> plan(const PolicyInput& input, const ReconfigureParams& params) {
  using enum StepKind;
  ASSIGN_OR_RETURN(const auto nodes, rollout_order(input));

  Plan result{.title = "Change MariaDB's settings", .steps = {{AwaitNodes}}};
  for (const NodeId& name : nodes) {
    // Validation also pulls the image, which every node must have before any member stops.
    if (name == nodes.front() || node_settings(input.state, name).image != params.to.image)
      append_steps(result.steps, name, {ValidateSettings});
  }
  for (const NodeId& name : nodes) {
    const protocol::ServerSettings& current = node_settings(input.state, name);
    if (current == params.to) continue;
    if (must_restart(*input.fleet.find(name), current, params)) {
      append_steps(result.steps, name, {Reserve, Drain, Stop, TrySettings});
    } else {
      append_steps(result.steps, name, {ApplyOnline});
    }
  }
  result.steps.push_back({CommitSettings});
  return result;
}

Result<Steps> unwind(const PolicyInput& input, const Operation& operation,
                     const ReconfigureParams& params) {
  // The current node comes first, because no other can be spared until it is back.
  Steps steps;
  const NodeState* current = input.fleet.find(operation.steps[operation.current].node);
  if (current != nullptr) append_rollback(steps, input, *current, params);
  for (const NodeState& node : input.fleet.nodes) {
    if (&node != current) append_rollback(steps, input, node, params);
  }
  // Online changes are independent, so a member that is down need not hold up the others.
  std::ranges::stable_partition(steps, [&](const Step& step) {
    return step.kind != StepKind::RestoreOnline ||
           is_known_serving(input, *input.fleet.find(step.node));
  });
  return steps;
}

}  // namespace skep::coordinator::operations
