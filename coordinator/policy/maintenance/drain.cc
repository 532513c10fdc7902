// Decides which nodes get no clients, and drains the holder of a permit (permit.h).
//
// The invariant is that the proxies learn of a planned stop before the member does, so that clients
// are moved instead of disconnected. A permit that disconnects clients is therefore granted in the
// ledger first, and sent only at the end of these states:
//
//   fact::kPermitDrainTask   the coordinator waits until
//   0                        no proxy or DNS record sends new clients to the node
//   the ID of a task         that task has seen the remaining clients leave
//   unset                    the holder has made its change. It stays drained until the revocation.

#include "coordinator/policy/maintenance/drain.h"

#include <algorithm>
#include <utility>

#include "coordinator/model/nodes/report.h"
#include "coordinator/model/nodes/routing.h"
#include "coordinator/policy/maintenance/permit.h"
#include "coordinator/policy/recovery/restore.h"

namespace skep::coordinator {
namespace {

/// Returns whether the node holds the permit, that permit calls for a drain, and is not revoked.
bool holds_drained_permit(const ClusterState& state, const NodeId& node) {
  const std::uint64_t permit = state.get(fact::kLastPermit);
  return state.get(fact::kDrainedPermit) == permit && state.get(fact::kRevokedPermit) != permit &&
         state.open(IntentKind::Permit, node) != nullptr;
}

/// A member that has started with a new release series gets no clients before mariadb-upgrade.
bool awaits_table_upgrade(const ClusterState& state, const NodeId& node) {
  const Operation* operation = current_operation(state);
  if (operation == nullptr || operation->current == 0) return false;
  const Step& step = operation->steps[operation->current];
  const Step& previous = operation->steps[operation->current - 1];
  return step.kind == StepKind::UpgradeTables && step.node == node &&
         previous.kind == StepKind::Start && previous.node == node;
}

std::optional<Decision> continue_permit_drain(const PolicyInput& input, const NodeState& node) {
  const ClusterState& state = input.state;
  const auto decide = [&](FactUpdates facts, const char* message) {
    return Decision{.entries = {Put{std::move(facts)}},
                    .node = node.name,
                    .event = EventKind::PermitDraining,
                    .message = message};
  };
  // The absolute value keeps the drain limited if the clock is set back.
  const Duration elapsed =
      std::chrono::abs(input.now.utc - state.open(IntentKind::Permit, node.name)->at);
  const std::uint64_t task = state.get(fact::kPermitDrainTask);
  const bool succeeded = node.health && node.health->task && node.health->task->id == task &&
                         node.health->task->state == protocol::TaskState::Succeeded;
  // A client that never leaves must not block the change.
  const bool timed_out = elapsed > kRerouteTimeout + input.config.client.max_drain_time();
  if (succeeded || timed_out) {
    // The checks of the grant are as old as the drain, and another node may have failed since.
    // Revoking is harmless: the node has not seen the permit, and keeps asking for one.
    const bool can_spare_node =
        describe_disruption_obstacle(input, node).empty() && !find_permit_precondition(input, node);
    if (!can_spare_node) {
      return decide({{fact::kRevokedPermit, state.get(fact::kLastPermit)}},
                    "the cluster can no longer spare the node");
    }
    return decide({{fact::kPermitDrainTask, kUnset}}, "the node is drained");
  }
  // While new clients arrive, the task could find none connected and finish too early.
  const bool rerouting = gets_new_clients(input.fleet, node) && elapsed <= kRerouteTimeout;
  // A spec holds only one task, and that of an operation comes first.
  const bool has_task = task != 0 || state.has(fact::kTask.of(node.name));
  if (rerouting || has_task) return std::nullopt;
  const std::uint64_t id = next_task_id(state);
  return decide({{fact::kLastTask, id}, {fact::kPermitDrainTask, id}},
                "waiting for clients to disconnect");
}

}  // namespace

bool is_drained(const ClusterState& state, const NodeId& node) {
  return state.get(fact::kMaintenance.of(node)) >= Maintenance::Drained ||
         awaits_table_upgrade(state, node) || holds_drained_permit(state, node) ||
         is_draining_for_restore(state);
}

bool gets_new_clients(const Fleet& fleet, const NodeState& node) {
  return std::ranges::any_of(fleet.nodes, [&](const NodeState& other) {
    if (other.phase != Phase::Online || !other.health) return false;
    const protocol::RoutingStatus& routing = other.health->routing;
    if (routing.dns_writer == node.name) return true;
    if (&other == &node) return routing.proxy_listening || routing.in_dns;
    return routing.proxy_listening && (routing.proxy_writer == node.name ||
                                       std::ranges::count(routing.proxy_readers, node.name) > 0);
  });
}

bool needs_drain_for_permit(const PolicyInput& input, const NodeState& node) {
  // The clients of the only node have nowhere else to go, and Consul is not in their path.
  if (input.fleet.nodes.size() == 1 || !current_writer(input.fleet, input.now.tick)) return false;
  return std::ranges::any_of(node.reconcilers, [](const auto& entry) {
    return entry.first != protocol::reconciler::kConsul && waits_for_permit(entry.second.report);
  });
}

bool is_draining_for_permit(const ClusterState& state, const NodeId& node) {
  return state.has(fact::kPermitDrainTask) && holds_drained_permit(state, node);
}

std::optional<protocol::TaskSpec> permit_drain_task(const ClusterState& state, const NodeId& node) {
  const std::uint64_t id = state.get(fact::kPermitDrainTask);
  if (id == 0 || !holds_drained_permit(state, node)) return std::nullopt;
  return protocol::TaskSpec{.id = id, .kind = protocol::TaskKind::Drain};
}

std::optional<Decision> plan_permit_drain(const PolicyInput& input) {
  for (const NodeState& node : input.fleet.nodes) {
    if (is_draining_for_permit(input.state, node.name)) return continue_permit_drain(input, node);
  }
  return std::nullopt;
}

}  // namespace skep::coordinator
