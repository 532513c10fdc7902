// The steps that take one member out of service and back. They skip a node that has been removed.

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
#include "coordinator/policy/recovery/recovery_state.h"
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

Maintenance maintenance_of(const StepInput& input) {
  return input.state.get(fact::kMaintenance.of(input.name));
}

bool has_current_spec(const NodeState& node) {
  return node.phase == Phase::Online && node.spec.sent && node.health &&
         node.health->generation >= node.spec.assign.generation;
}

/// A retiring machine whose member is not active needs no clean stop.
bool has_nothing_to_stop(const StepInput& input) {
  if (input.node == nullptr) return true;
  return is_retiring(input.state, input.name) && maintenance_of(input) == Maintenance::None &&
         !is_active_member(input, *input.node);
}

/// Returns what would keep the member from coming back. A retiring one does not have to.
std::optional<RestartObstacle> check_can_return(const StepInput& input) {
  if (is_retiring(input.state, input.name)) return std::nullopt;
  RestartKind kind = RestartKind::Changed;
  if (std::holds_alternative<ResyncParams>(input.operation.params)) kind = RestartKind::Resync;
  if (std::holds_alternative<EjectParams>(input.operation.params)) kind = RestartKind::Member;
  if (std::holds_alternative<RotateParams>(input.operation.params)) kind = RestartKind::Host;
  if (const auto* restart = std::get_if<RestartParams>(&input.operation.params))
    kind = restart->reboot || restart->update_packages ? RestartKind::Host : RestartKind::Member;
  return find_restart_obstacle(input, *input.node, kind);
}

Error cannot_be_spared(const StepInput& input, const std::string& obstacle) {
  return refusal(Reason::NodeCannotBeSpared,
                 "cannot take " + input.name.value + " out of service: " + obstacle,
                 {.fix = {"skep status"}});
}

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

/// Waits until the other nodes are serving and keep their quorums without this one.
Outcome reserve_node(const StepInput& input) {
  if (has_nothing_to_stop(input)) return Done{};
  std::string obstacle = describe_permit_obstacle(input, *input.node);
  // Otherwise a rolling operation would leave Consul and the swarm a voter short until it ends.
  const NodeState* waiting = next_permit_holder(input);
  if (waiting != nullptr && waiting->name == input.state.get(fact::kChangingRole))
    obstacle = waiting->name.value + " is changing its server role";
  if (input.node->phase != Phase::Online) obstacle = describe_node(*input.node);
  if (!require_running_cluster(input)) obstacle = "the cluster is not running";
  // The reason for an ejection or a restore does not last, so they do not wait for their turn.
  if (std::holds_alternative<EjectParams>(input.operation.params) ||
      std::holds_alternative<RestoreParams>(input.operation.params)) {
    if (const auto unmet = check_can_return(input)) obstacle = unmet->error.message;
    if (is_paused(input.state, input.name)) obstacle = "it is paused";
    if (!obstacle.empty()) return Failed{cannot_be_spared(input, obstacle)};
  }
  if (is_paused(input.state, input.name)) return Blocked{*find_stall(input, *input.node)};
  if (auto unmet = obstacle.empty() ? check_can_return(input) : std::nullopt) {
    if (unmet->repairing) return Wait{unmet->error.message};
    return Blocked{std::move(unmet->error)};
  }
  if (obstacle.empty()) return Done{{set_maintenance(input, Maintenance::Reserved)}};

  bool all_serving = true;
  std::optional<Error> worst;
  for (const NodeState& node : input.fleet.nodes) {
    const bool is_target = &node == input.node && node.phase == Phase::Online;
    if (is_target || is_detached(input.state, node.name) || is_known_serving(input, node)) continue;
    if (is_seen_by_resync_donor(input, node)) continue;
    all_serving = false;
    // A node that keeps failing must not hide one that needs the operator.
    if (auto stall = find_stall(input, node); stall && (!worst || stall->code == Code::Refused))
      worst = std::move(stall);
  }
  if (worst) return block_or_end_rollback(input, *std::move(worst));
  if (!all_serving || !has_waited_too_long(input)) return Wait{obstacle};
  return Blocked{cannot_be_spared(input, obstacle)};
}

/// Takes the clients off the member and its proxy (policy/maintenance/drain.h). Draining only
/// reduces client errors, so a failure does not stop the operation.
Outcome drain_member(const StepInput& input) {
  if (has_nothing_to_stop(input)) return Done{};
  if (maintenance_of(input) == Maintenance::None) return Release{"the machine was replaced"};
  if (maintenance_of(input) != Maintenance::Drained)
    return Record{{set_maintenance(input, Maintenance::Drained)}};
  const bool assigned = input.state.has(fact::kTask.of(input.name));
  if (!assigned && gets_new_clients(input.fleet, *input.node) && input.elapsed <= kRerouteTimeout)
    return Wait{"sending new clients to the other nodes"};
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
  const bool ordered = maintenance_of(input) == Maintenance::Stopped;
  // After a crash of the coordinator, an order that the agent never received may be out of date.
  const bool undelivered = !node.spec.sent && node.health && node.health->galera.container_running;
  if (ordered && undelivered) return Release{"the stop was interrupted"};
  if (!ordered) {
    if (const auto unmet = check_can_return(input)) return Release{unmet->error.message};
    const std::string obstacle = describe_permit_obstacle(input, node);
    if (obstacle.empty()) return Record{{set_maintenance(input, Maintenance::Stopped)}};
    if (input.elapsed > kDrainedTimeout) return Release{obstacle};
    return Wait{obstacle};
  }
  if (has_current_spec(node) && node.spec.sent->galera.stopped && node.galera_findings().stopped &&
      !node.health->galera.container_running) {
    return Done{};
  }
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
    if (!input.request.brings_up() && open_recovery(input.state) == nullptr)
      return Blocked{std::move(running).error()};
    return Wait{"waiting for the cluster to be bootstrapped"};
  }
  const bool started =
      has_current_spec(node) && !node.spec.sent->galera.stopped && !node.galera_findings().stopped;
  if (started && is_known_serving(input, node) && node.is_ready(protocol::reconciler::kGalera))
    return Done{{set_maintenance(input, Maintenance::None)}};
  if (auto stall = find_stall(input, node)) return Failed{std::move(*stall)};
  const std::string& uuid = input.state.get(fact::kStateUuid);
  return Wait{describe_not_serving(node, membership(input.fleet, uuid), uuid)};
}

}  // namespace skep::coordinator::operations
