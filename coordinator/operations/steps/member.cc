// The steps that take one member out of service and back: Reserve, Drain, Stop and Start.
//
// Invariant: an operation stops a member only while the cluster can spare it. In short, the other
// members are serving, and Consul and the swarm keep their quorums without the node. That is the
// rule for a permit (policy/maintenance/permit.h). An *obstacle* is a reason why it does not hold.
//
// Each step records the node's next Maintenance state, from which the specs are derived:
//
//   None -> Reserved -> Drained -> Stopped -> Starting -> None
//
// Any state but None is a lock: no other node gets a permit or can be reserved. The lock cannot
// keep a node from failing, so Stop repeats the checks of Reserve. If they no longer pass, it
// returns Release, which puts the member back into service and goes back to Reserve.
//
// All four steps skip a node that has been removed.

#include <algorithm>

#include "common/explanation.h"
#include "common/reasons/operations.h"
#include "common/reasons/policy.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/operations/retirement.h"
#include "coordinator/operations/steps/support.h"
#include "coordinator/operations/targets.h"
#include "coordinator/policy/maintenance/drain.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/maintenance/permit.h"
#include "coordinator/policy/maintenance/preconditions.h"
#include "coordinator/policy/recovery/resync.h"
#include "protocol/reconciler_names.h"

namespace skep::coordinator::operations {
namespace {

/// Added to the limits of a drain, which the agent enforces.
constexpr Duration kDrainTaskMargin{30'000};
/// The agent gives MariaDB 300 s to shut down before it kills it.
constexpr Duration kStopStepTimeout{420'000};
/// How long an obstacle may last before a drained member is advertised again.
constexpr Duration kDrainedTimeout{10'000};

/// Returns whether the node's latest sample was taken under the spec that was last sent. An older
/// sample says nothing about an order to stop or to start.
bool has_current_spec(const NodeState& node) {
  return node.phase == Phase::Online && node.spec.sent && node.health &&
         node.health->generation >= node.spec.assign.generation;
}

/// A retiring machine whose member is not active needs no clean stop, and may be dead. Once it is
/// in maintenance, the steps go on, because they may be the reason why it is not active.
bool has_nothing_to_stop(const StepInput& input) {
  if (input.node == nullptr) return true;
  return is_retiring(input.state, input.name) && maintenance_of(input) == Maintenance::None &&
         !is_active_member(input, *input.node);
}

/// A container that is not running could also have crashed, and be about to restart. The member
/// stays stopped only if its agent has the order, and its reconciler reports that it follows it.
bool has_stopped_as_ordered(const NodeState& node) {
  return has_current_spec(node) && node.spec.sent->galera.stopped &&
         node.galera_findings().stopped && !node.health->galera.container_running;
}

/// Returns what would keep the member from coming back. A retiring one does not have to.
std::optional<RestartObstacle> check_can_return(const StepInput& input) {
  if (is_retiring(input.state, input.name)) return std::nullopt;
  RestartKind kind = RestartKind::Changed;
  if (std::holds_alternative<ResyncParams>(input.operation.params)) kind = RestartKind::Resync;
  if (std::holds_alternative<EjectParams>(input.operation.params)) kind = RestartKind::Member;
  if (std::holds_alternative<RotateParams>(input.operation.params)) kind = RestartKind::Host;
  if (std::holds_alternative<EncryptParams>(input.operation.params)) kind = RestartKind::Host;
  if (const auto* restart = std::get_if<RestartParams>(&input.operation.params))
    kind = restart->reboot || restart->update_packages ? RestartKind::Host : RestartKind::Member;
  return find_restart_obstacle(input, *input.node, kind);
}

Error cannot_be_spared(const StepInput& input, const std::string& obstacle) {
  return refusal(Reason::NodeCannotBeSpared,
                 "cannot take " + input.name.value + " out of service: " + obstacle,
                 {.fix = {"skep status"}});
}

/// Returns why the cluster cannot spare the step's node now, or "". The last reason wins.
std::string describe_reservation_obstacle(const StepInput& input) {
  std::string obstacle = describe_permit_obstacle(input, *input.node);
  // A change of role needs a permit, and a rolling operation reserves each node as soon as the one
  // before it is back. Unless it gives way, Consul and the swarm stay a voter short until it ends.
  const NodeState* waiting = next_permit_holder(input);
  if (waiting != nullptr && waiting->name == input.state.get(fact::kChangingRole))
    obstacle = waiting->name.value + " is changing its server role";
  if (input.node->phase != Phase::Online) obstacle = describe_node(*input.node);
  if (!require_running_cluster(input)) obstacle = "the cluster is not running";
  return obstacle;
}

/// The reason for an ejection or a restore does not last. If they waited, they could stop a member
/// that is no longer slow, or replace the data hours after the operator asked for it.
bool cannot_wait_for_turn(const OperationParams& params) {
  return std::holds_alternative<EjectParams>(params) ||
         std::holds_alternative<RestoreParams>(params);
}

/// Returns whether the step's node cannot be reserved until `node` is serving. An online node does
/// not wait for itself, because the operation may be its repair.
bool holds_up_reservation(const StepInput& input, const NodeState& node) {
  const bool is_online_target = &node == input.node && node.phase == Phase::Online;
  if (is_online_target || is_detached(input.state, node.name)) return false;
  return !is_known_serving(input, node) && !is_seen_by_resync_donor(input, node);
}

/// Waits while `obstacle` may pass by itself. Blocks once a node has stalled, or if the obstacle
/// lasts although all nodes are serving.
Outcome await_turn(const StepInput& input, const std::string& obstacle) {
  bool all_serving = true;
  std::optional<Error> worst;
  for (const NodeState& node : input.fleet.nodes) {
    if (!holds_up_reservation(input, node)) continue;
    all_serving = false;
    // A node that keeps failing must not hide one that needs the operator.
    if (auto stall = find_stall(input, node); stall && (!worst || stall->code == Code::Refused))
      worst = std::move(stall);
  }
  if (worst) return block_or_end_rollback(input, *std::move(worst));
  if (!all_serving || !has_waited_too_long(input)) return Wait{obstacle};
  return Blocked{cannot_be_spared(input, obstacle)};
}

/// Repeats the checks of Reserve, and records the order to stop if they pass. Another member may
/// have failed during the drain, and stopping this one would then leave two members out. The
/// clients need the drained member in that case, so the step waits only briefly.
Outcome order_stop(const StepInput& input) {
  if (const auto unmet = check_can_return(input)) return Release{unmet->error.message};
  const std::string obstacle = describe_permit_obstacle(input, *input.node);
  if (obstacle.empty()) return Record{{set_maintenance(input, Maintenance::Stopped)}};
  if (input.elapsed > kDrainedTimeout) return Release{obstacle};
  return Wait{obstacle};
}

/// Returns whether the node's proxy keeps running, so that its clients need not disconnect.
bool stops_only_member(const OperationParams& params) {
  if (const auto* restart = std::get_if<RestartParams>(&params))
    return !restart->reboot && !restart->update_packages;
  if (const auto* change = std::get_if<ReconfigureParams>(&params)) return change->to.publish;
  return std::holds_alternative<UpgradeParams>(params) ||
         std::holds_alternative<EjectParams>(params) ||
         std::holds_alternative<RestoreParams>(params) ||
         std::holds_alternative<ResyncParams>(params);
}

}  // namespace

/// Waits until the other nodes are serving and keep their quorums without this one, and until
/// nothing is known that would keep its member from coming back.
Outcome reserve_node(const StepInput& input) {
  if (has_nothing_to_stop(input)) return Done{};
  std::string obstacle = describe_reservation_obstacle(input);
  if (cannot_wait_for_turn(input.operation.params)) {
    if (const auto unmet = check_can_return(input)) obstacle = unmet->error.message;
    if (is_paused(input.state, input.name)) obstacle = "it is paused";
    if (!obstacle.empty()) return Failed{cannot_be_spared(input, obstacle)};
  }
  if (is_paused(input.state, input.name)) return Blocked{*find_stall(input, *input.node)};
  if (!obstacle.empty()) return await_turn(input, obstacle);

  // A running member survives the loss of things that it needs to start, such as its image. A
  // restart would turn such hidden damage into a missing member.
  if (auto unmet = check_can_return(input)) {
    if (unmet->repairing) return Wait{unmet->error.message};
    return Blocked{std::move(unmet->error)};
  }
  return Done{{set_maintenance(input, Maintenance::Reserved)}};
}

/// Takes the clients off the member and its proxy (policy/maintenance/drain.h). Draining only
/// reduces client errors, so a failure does not stop the operation.
Outcome drain_member(const StepInput& input) {
  if (has_nothing_to_stop(input)) return Done{};
  // Replacing a machine deletes its facts. The new one has the same name, but was never reserved.
  if (maintenance_of(input) == Maintenance::None) return Release{"the machine was replaced"};
  if (maintenance_of(input) != Maintenance::Drained)
    return Record{{set_maintenance(input, Maintenance::Drained)}};
  // The task waits for the clients to disconnect, which is pointless while new ones still arrive.
  const bool is_rerouting = !is_task_assigned(input) &&
                            gets_new_clients(input.fleet, *input.node) &&
                            input.elapsed <= kRerouteTimeout;
  if (is_rerouting) return Wait{"sending new clients to the other nodes"};
  Outcome outcome = run_task(
      input,
      {.kind = protocol::TaskKind::Drain, .keeps_proxy = stops_only_member(input.operation.params)},
      input.config.client.max_drain_time() + kDrainTaskMargin);
  if (std::holds_alternative<Failed>(outcome)) return Done{};
  return outcome;
}

/// Shuts the member down cleanly, after checking again that the cluster can spare it.
Outcome stop_member(const StepInput& input) {
  if (has_nothing_to_stop(input)) return Done{};
  const NodeState& node = *input.node;
  if (node.phase != Phase::Online) return Release{describe_node(node)};
  if (is_paused(input.state, input.name)) return Release{"the node was paused"};
  if (maintenance_of(input) != Maintenance::Stopped) return order_stop(input);

  // The coordinator may have crashed between recording the order and sending it, and another member
  // may have failed since. The run that continues the operation sends no spec before it has called
  // this step (OperationRunner::may_publish()), so it can withdraw the order and check again.
  const bool may_be_undelivered =
      !node.spec.sent && node.health && node.health->galera.container_running;
  if (may_be_undelivered) return Release{"the stop was interrupted"};
  if (has_stopped_as_ordered(node)) return Done{};
  const Duration idle = std::min(input.elapsed, input.now.tick - node.history.join_progress_at);
  if (idle <= kStopStepTimeout)
    return Wait{is_shutting_down(node) ? "MariaDB is writing its dirty pages" : ""};
  return Failed{{Code::TimedOut,
                 "the member on " + input.name.value + " did not stop",
                 Reason::MemberStillRunning,
                 {.fix = {"skep why " + input.name.value}}}};
}

/// Lets the member run again, and ends its maintenance once it is serving.
Outcome start_member(const StepInput& input) {
  if (input.node == nullptr) return Done{};
  const NodeState& node = *input.node;
  if (maintenance_of(input) != Maintenance::Starting)
    return Record{{set_maintenance(input, Maintenance::Starting)}};
  if (auto running = require_running_cluster(input); !running) {
    if (!is_cluster_starting(input)) return Blocked{std::move(running).error()};
    return Wait{"waiting for the cluster to be bootstrapped"};
  }
  // Ending the maintenance lets the next member stop, so a running container is not enough. This
  // member must be Synced and up to date, according to a sample that has just arrived.
  const bool was_told_to_run =
      has_current_spec(node) && !node.spec.sent->galera.stopped && !node.galera_findings().stopped;
  const bool is_back = was_told_to_run && is_known_serving(input, node) &&
                       node.is_ready(protocol::reconciler::kGalera);
  if (is_back) return Done{{set_maintenance(input, Maintenance::None)}};
  if (auto stall = find_stall(input, node)) return Failed{std::move(*stall)};
  const std::string& uuid = input.state.get(fact::kStateUuid);
  return Wait{describe_not_serving(node, membership(input.fleet, uuid), uuid)};
}

}  // namespace skep::coordinator::operations
