// The steps that take one member out of service and back. They skip a node that has been removed.

#include <algorithm>

#include "common/explanation.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/roster.h"
#include "coordinator/model/serving.h"
#include "coordinator/operations/retirement.h"
#include "coordinator/operations/steps/support.h"
#include "coordinator/operations/targets.h"
#include "coordinator/policy/pause.h"
#include "coordinator/policy/permit.h"
#include "coordinator/policy/plan_recover.h"
#include "protocol/reconciler_names.h"

namespace skep::coordinator::operations {
namespace {

/// The agent waits up to 30 s for clients. The rest is a margin.
constexpr Duration kDrainStepTimeout{60'000};
/// The agent gives MariaDB 300 s to shut down before it kills it.
constexpr Duration kStopStepTimeout{420'000};
/// How long an obstacle may last before a drained member is advertised again.
constexpr Duration kDrainedTimeout{10'000};

Maintenance maintenance_of(const StepInput& input) {
  return input.state.get(fact::kMaintenance.of(input.name));
}

bool has_current_spec(const NodeState& node) {
  return node.phase == Phase::Online && node.sent && node.health &&
         node.health->generation >= node.assign.generation;
}

/// A retiring machine whose member is not active needs no clean stop.
bool has_nothing_to_stop(const StepInput& input) {
  if (input.node == nullptr) return true;
  return is_retiring(input.state, input.name) && maintenance_of(input) == Maintenance::None &&
         !is_active_member(input, *input.node);
}

}  // namespace

/// Waits until the other nodes are serving and keep their quorums without this one.
Outcome reserve_node(const StepInput& input) {
  if (has_nothing_to_stop(input)) return Done{};
  std::string obstacle = describe_permit_obstacle(input, *input.node);
  if (input.node->phase != Phase::Online) obstacle = describe_node(*input.node);
  if (!require_running_cluster(input)) obstacle = "the cluster is not running";
  if (is_paused(input.state, input.name)) return Blocked{*find_stall(input, *input.node)};
  if (obstacle.empty()) return Done{{set_maintenance(input, Maintenance::Reserved)}};

  bool all_serving = true;
  for (const NodeState& node : input.fleet.nodes) {
    const bool is_target = &node == input.node && node.phase == Phase::Online;
    if (is_target || is_known_serving(input, node)) continue;
    all_serving = false;
    if (auto stall = find_stall(input, node)) return Blocked{std::move(*stall)};
  }
  if (!all_serving || input.elapsed <= kStallTimeout) return Wait{obstacle};
  return Blocked{refusal(Reason::NodeCannotBeSpared,
                         "cannot take " + input.name.value + " out of service: " + obstacle,
                         {.fix = {"skep status"}})};
}

/// Removes the member from DNS, and gives its clients time to disconnect. Draining only reduces
/// client errors, so a failure does not stop the operation.
Outcome drain_member(const StepInput& input) {
  if (has_nothing_to_stop(input)) return Done{};
  if (maintenance_of(input) == Maintenance::None) return Release{"the machine was replaced"};
  if (maintenance_of(input) != Maintenance::Drained)
    return Record{{set_maintenance(input, Maintenance::Drained)}};
  Outcome outcome = run_task(input, {.kind = protocol::TaskKind::Drain}, kDrainStepTimeout);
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
  const bool undelivered = !node.sent && node.health && node.health->galera.container_running;
  if (ordered && undelivered) return Release{"the stop was interrupted"};
  if (!ordered) {
    const std::string obstacle = describe_permit_obstacle(input, node);
    if (obstacle.empty()) return Record{{set_maintenance(input, Maintenance::Stopped)}};
    if (input.elapsed > kDrainedTimeout) return Release{obstacle};
    return Wait{obstacle};
  }
  if (has_current_spec(node) && node.sent->galera.stopped && node.galera_findings().stopped &&
      !node.health->galera.container_running) {
    return Done{};
  }
  if (input.elapsed <= kStopStepTimeout) return Wait{};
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
      has_current_spec(node) && !node.sent->galera.stopped && !node.galera_findings().stopped;
  if (started && is_known_serving(input, node) && node.is_ready(protocol::reconciler::kGalera))
    return Done{{set_maintenance(input, Maintenance::None)}};
  if (auto stall = find_stall(input, node)) return Failed{std::move(*stall)};
  const std::string& uuid = input.state.get(fact::kStateUuid);
  return Wait{describe_not_serving(node, membership(input.fleet, uuid), uuid)};
}

}  // namespace skep::coordinator::operations
