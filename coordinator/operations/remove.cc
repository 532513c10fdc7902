// Removes machines: those whose nodes were deleted from skep.yaml, and those of `skep machine
// cancel`.
//
// Invariant: a machine is destroyed only if the operator has confirmed it by name. A node that is
// merely missing from skep.yaml stays a managed member. There are three kinds of removal:
// - Ordinary machines retire one at a time (retirement.h), so that each is checked against the
//   cluster as the one before it has left it.
// - A *kept* machine is one that the service has replaced. It is outside the cluster already, so
//   only its disk matters.
// - Removing the whole cluster gives up the data, so no check of data or quorum applies.

#include <algorithm>
#include <map>

#include "common/explanation.h"
#include "common/machine_name.h"
#include "common/reasons/commands.h"
#include "common/reasons/operations.h"
#include "common/reasons/policy.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/model/nodes/servers.h"
#include "coordinator/operations/definitions.h"
#include "coordinator/operations/retirement.h"
#include "coordinator/operations/targets.h"

namespace skep::coordinator::operations {
namespace {

/// A removal that is under way was confirmed when it started, unless it is being undone.
bool is_removal_confirmed(const PolicyInput& input, const NodeId& machine) {
  const auto removes_it = [&](const Operation& operation) {
    const auto* params = std::get_if<RemoveParams>(&operation.params);
    return params != nullptr && !operation.failure &&
           std::ranges::count(params->nodes, machine) > 0;
  };
  return std::ranges::count(input.request.options<UpRequest>().confirmed_removals, machine) > 0 ||
         std::ranges::any_of(input.state.get(fact::kOperations), removes_it);
}

/// Under a new name, the agent would no longer manage the member that already runs on the host.
Result<void> check_not_renamed(const PolicyInput& input, const NodeConfig& deleted) {
  for (const NodeConfig& other : input.config.nodes) {
    if (other.listing == Listing::Deleted || host_owner(input.state, other) != deleted.name)
      continue;
    const std::string name = configured_name(deleted.name).value;
    return refusal(Reason::HostRenamed,
                   other.private_address + " is already enrolled as " + name +
                       ", and a host cannot be renamed",
                   {.fix = {"Restore the name " + name + " in " + input.config.path + "."}});
  }
  return {};
}

/// Returns whether a stopped cluster would wait for the machine forever, and can do without it.
bool must_go_before_start(const PolicyInput& input, const NodeState& node) {
  const bool lost = is_unused_machine(input.state, node.name) ||
                    node.provisioning.machine_exists == false || stuck_error(node, input.now.tick);
  return lost && !find_removal_risk(input, node, input.request.lose_after());
}

/// Destroys the whole cluster. Its last step forgets every machine, so one that exists and was not
/// named would be left running, and billed, without a record.
Result<Plan> plan_discard(const PolicyInput& input, const RemoveParams& params) {
  for (const NodeState& node : input.fleet.nodes) {
    if (node.provisioning.machine_exists != true || std::ranges::count(params.nodes, node.name) > 0)
      continue;
    return refusal(Reason::RemovalNotConfirmed,
                   "destroying " + node.name.value + " was not confirmed. Nothing was changed");
  }
  // Kept machines come first, because the ledger is reset only if the last step is a Discard.
  Plan result{.title = "Destroy all machines", .supersedes_all = true};
  for (const NodeId& name : params.nodes) {
    if (is_kept(input.state, name)) append_steps(result.steps, name, {StepKind::DiscardKept});
  }
  for (const NodeId& name : params.nodes) {
    if (!is_kept(input.state, name)) append_steps(result.steps, name, {StepKind::Discard});
  }
  return result;
}

/// The disk of a kept machine is the last resort if the cluster has lost its data since.
Result<Plan> plan_kept_removal(const PolicyInput& input, const NodeId& machine) {
  if (!is_served_by_others(input, machine)) {
    return refusal(Reason::RemovalMayLoseData,
                   "no member is serving, so the disk of " + machine.value +
                       " may still be needed. Nothing was changed",
                   {.fix = {"skep status"}});
  }
  return Plan{.title = "Discard " + machine.value,
              .steps = {{StepKind::DiscardKept, machine}},
              .is_repair = true};
}

/// Unlike `skep up`, a command does not bring up other nodes first, so it is checked at once.
Result<void> check_removable_now(const PolicyInput& input, const RemoveParams& params,
                                 const std::vector<const NodeState*>& nodes) {
  const NodeState* in_use = nullptr;
  for (const NodeState* node : nodes) {
    RETURN_IF_ERROR(require_retirable(input, *node, params.lose_after));
    const bool is_cluster_member =
        !is_unused_machine(input.state, node->name) && input.state.has(fact::kStateUuid);
    if (!is_cluster_member) continue;
    const bool is_last_member =
        is_active_member(input, *node) && !is_served_by_others(input, node->name);
    if (is_last_member) {
      return refusal(Reason::RemovalLosesData,
                     node->name.value + " has the only copy of the data. Nothing was changed");
    }
    // Each machine was checked as if all others stayed, which says nothing about losing two.
    if (in_use != nullptr) {
      return refusal(Reason::OneRemovalAtATime,
                     "only one node can be removed at a time. Nothing was changed",
                     {.fix = {"To remove several, delete them from " + input.config.path +
                              " and run `skep up`."}});
    }
    in_use = node;
  }
  return {};
}

/// A stopped Consul keeps its list of voters, and needs a majority of them to start again. Only a
/// leader can shorten that list, so the voters must be removed while Consul is running.
Result<void> check_consul_can_restart(const PolicyInput& input, const RemoveParams& params) {
  const ClusterState& state = input.state;
  const bool stopped = state.has(fact::kDown) || !is_gate_open(state, fact::kQuorateGate);
  const bool must_start_again = stopped && state.has(fact::kStateUuid);
  if (!must_start_again || surviving_servers(input.fleet.nodes, params.nodes).has_quorum())
    return {};
  return refusal(
      Reason::RemovalBreaksQuorum,
      "Consul could not start again without " + join_names(params.nodes) + ". Nothing was changed",
      {.fix = {"Keep the node in " + input.config.path + ", run `skep up`, and then remove it.",
               "If its machine is lost, run `skep replace` for it first."}});
}

/// Removes each active member from the zone that has the most votes left at that time, so that the
/// cluster depends on one zone as rarely as possible. Otherwise keeps the order.
void order_by_zone(const PolicyInput& input, std::vector<const NodeState*>& nodes) {
  std::map<std::string, int> votes;
  for (const NodeConfig& machine : input.config.nodes) ++votes[machine.zone];
  const auto votes_in_zone = [&](const NodeState* node) -> int& {
    return votes[find_in_roster(input.config.nodes, node->name)->zone];
  };
  for (auto next = nodes.begin(); next != nodes.end(); ++next) {
    if (is_active_member(input, **next)) {
      const auto fullest = std::ranges::max_element(next, nodes.end(), {}, votes_in_zone);
      std::rotate(next, fullest, fullest + 1);
    }
    --votes_in_zone(*next);
  }
}

}  // namespace

Result<Plan> plan(const PolicyInput& input, const RemoveParams& params) {
  for (const NodeId& name : params.nodes) {
    const bool may_be_kept = params.whole_cluster || params.nodes.size() == 1;
    const bool is_known =
        input.fleet.find(name) != nullptr || (may_be_kept && is_kept(input.state, name));
    if (!is_known) return unknown_node_error(name);
    RETURN_IF_ERROR(require_other_machine(input, name));
  }
  if (params.whole_cluster) return plan_discard(input, params);
  if (params.nodes.size() == 1 && is_kept(input.state, params.nodes.front()))
    return plan_kept_removal(input, params.nodes.front());
  std::vector<const NodeState*> nodes = retirement_order(input, params.nodes);
  order_by_zone(input, nodes);
  Plan result{.title = "Remove " + join_names(params.nodes), .is_repair = is_repair(input, nodes)};
  // The engine refuses this plan, and its message is more useful than any below.
  if (current_operation(input.state) != nullptr && !result.is_repair) return result;
  if (input.request.kind() != RunKind::Up) {
    RETURN_IF_ERROR(check_removable_now(input, params, nodes));
  }
  RETURN_IF_ERROR(check_consul_can_restart(input, params));
  for (const NodeState* node : nodes) append_retirement(input, result.steps, node->name);
  return result;
}

/// Keeps the current machine in the cluster if that is still possible, and otherwise finishes its
/// removal. The machines after it are not touched.
Result<Steps> unwind(const PolicyInput& input, const Operation& operation,
                     const RemoveParams& params) {
  if (params.whole_cluster) {
    if (!is_committed(operation.steps.front())) return Steps{};
    return refusal(Reason::OperationIrreversible,
                   "cannot abort: the cluster's machines are already being destroyed",
                   {.fix = {"skep operation resume"}});
  }
  if (operation.steps.front().kind == StepKind::DiscardKept) return Steps{};
  if (is_retirement_committed(input, operation)) return rest_of_retirement(operation);
  return Steps{{StepKind::Reinstate, operation.steps[operation.current].node}};
}

Result<std::optional<OperationParams>> implied_removal(const PolicyInput& input) {
  if (input.request.options<UpRequest>().keeps_config) return std::optional<OperationParams>{};
  RemoveParams params{.lose_after = input.request.lose_after()};
  for (const NodeConfig& machine : input.config.nodes) {
    if (machine.listing != Listing::Deleted) continue;
    RETURN_IF_ERROR(check_not_renamed(input, machine));
    if (!is_removal_confirmed(input, machine.name)) {
      return refusal(Reason::RemovalNotConfirmed,
                     configured_name(machine.name).value + " is no longer in " + input.config.path +
                         ", and its removal was not confirmed. Nothing was changed",
                     {.fix = {"Add the node back, or run `skep up` and confirm its removal."}});
    }
    const NodeState* node = input.fleet.find(machine.name);
    // Only a repair can run before an unfinished operation has ended.
    if (current_node_operation(input.state) != nullptr && !is_repair(input, {node})) continue;
    // Otherwise the cluster starts first, with this machine, which may have the newest data.
    if (require_running_cluster(input) || must_go_before_start(input, *node)) {
      params.nodes.push_back(machine.name);
    }
  }
  return params.nodes.empty() ? std::nullopt : std::optional<OperationParams>(std::move(params));
}

}  // namespace skep::coordinator::operations
