// `skep replace`: moves nodes to new machines, one at a time.
//
// An active member's successor joins before the member leaves, so redundancy never drops. Any other
// machine is destroyed first, and the new one takes its name. If the service replaces a lost
// machine by itself, that machine is kept, so the new one needs a successor's name too.
//
//   The old machine      Steps
//   An active member     Provision, Prepare, Join the successor, then retire the old machine
//   Any other            VerifyRemoval, Leave, Destroy, then Provision, Prepare, Join
//   Lost (automatic)     Fence, then Provision, Prepare, Join the successor
//
// A member is *active* if it is in Galera's Primary Component. Any other machine goes first,
// because it provides no redundancy, and no other node gets a permit while it is not serving.
// retirement.h has the checks that keep the last copy of any data from being destroyed.

#include <algorithm>

#include "common/explanation.h"
#include "common/ipv4.h"
#include "common/machine_name.h"
#include "common/reasons/commands.h"
#include "common/reasons/policy.h"
#include "common/reasons/providers.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/operations/definitions.h"
#include "coordinator/operations/retirement.h"
#include "coordinator/operations/roster_changes.h"
#include "coordinator/operations/targets.h"

namespace skep::coordinator::operations {
namespace {

Result<void> check_new_hosts(const Config& config, const ReplaceParams& params) {
  const auto invalid = [](const std::string& message) {
    return refusal(Reason::InvalidNewHost, message + ". Nothing was changed");
  };
  if (params.addresses.empty()) return {};
  if (config.capabilities.manages_machines)
    return invalid("--with does not apply, because the provider creates the new machine");
  if (params.addresses.size() != params.nodes.size())
    return invalid("--with needs one address for each node");
  std::vector<NodeConfig> hosts = config.nodes;
  for (std::size_t i = 0; i < params.nodes.size(); ++i) {
    const NodeConfig host =
        with_host(*find_in_roster(config.nodes, params.nodes[i]), params.addresses[i]);
    if (host.address.empty() || !is_ssh_address(host.address))
      return invalid("\"" + host.address + "\" is not a valid IP address or DNS name");
    const auto address = parse_ipv4(host.private_address);
    const auto subnet = parse_cidr(config.private_subnet);
    if (!address || (subnet && !subnet->contains(*address))) {
      return invalid(host.private_address +
                     " is not an IP address in network.private. If SSH needs another address, use "
                     "--with SSH_ADDRESS=PRIVATE_ADDRESS");
    }
    for (const NodeConfig& other : hosts) {
      const bool same_endpoint = other.address == host.address && other.port == host.port;
      if (same_endpoint || other.private_address == host.private_address)
        return invalid(params.addresses[i] + " is already used by " + other.name.value);
    }
    RETURN_IF_ERROR(check_host_is_pinned(config, host.address, host.port));
    hosts.push_back(host);
  }
  return {};
}

Result<void> check_replaceable(const PolicyInput& input, const ReplaceParams& params,
                               const NodeId& name) {
  const NodeState* node = input.fleet.find(name);
  if (node == nullptr) return unknown_node_error(name);
  RETURN_IF_ERROR(require_other_machine(input, name));
  const ProviderCapabilities& provider = input.config.capabilities;
  const auto refuse = [&](ReasonCode reason, const std::string& why, const std::string& fix) {
    return refusal(reason, "cannot replace " + name.value + ": " + why, {.fix = {fix}});
  };
  if (find_in_roster(input.config.nodes, name)->listing == Listing::Deleted)
    return refuse(Reason::NodeNotInConfig, "it is no longer in " + input.config.path, "skep up");
  if (node->provisioning.machine_exists == false && is_unused_machine(input.state, name))
    return refuse(Reason::MachineNotFound, "it has no machine", "skep up");
  if (!provider.manages_machines && node->phase == Phase::Online && params.addresses.empty()) {
    return refuse(Reason::InvalidNewHost, "it is online, and no new host was given",
                  "skep replace " + name.value + " --with ADDRESS");
  }
  // The approval is for one machine name, so this must choose the name as plan() does.
  const NodeId ordered =
      params.automatic || is_active_member(input, *node) ? successor_name(name) : name;
  if (provider.billed && !input.request.approved_orders().contains(ordered)) {
    return refuse(Reason::OrderNotApproved, "the price of " + ordered.value + " was not approved",
                  "skep replace " + name.value);
  }
  return {};
}

void append_arrival(Steps& steps, const NodeId& machine) {
  append_steps(steps, machine, {StepKind::Provision, StepKind::Prepare, StepKind::Join});
}

}  // namespace

Result<Plan> plan(const PolicyInput& input, const ReplaceParams& params) {
  for (const NodeId& name : params.nodes) {
    RETURN_IF_ERROR(check_replaceable(input, params, name));
  }
  RETURN_IF_ERROR(check_new_hosts(input.config, params));

  const std::vector<const NodeState*> nodes = retirement_order(input, params.nodes);
  Plan result{.title = "Replace " + join_names(params.nodes), .is_repair = is_repair(input, nodes)};
  // The engine refuses this plan, and its message is more useful than any below.
  if (current_operation(input.state) != nullptr && !result.is_repair) return result;
  const bool has_new_machine =
      input.config.capabilities.manages_machines || !params.addresses.empty();
  for (const NodeState* node : nodes) {
    const bool active = is_active_member(input, *node);
    // An active member can be spared only after the dead nodes before it have been replaced. It
    // would be refused now, so it is left to the checks in its own steps.
    const bool follows_dead_node = active && !is_active_member(input, *nodes.front());
    if (!follows_dead_node) {
      RETURN_IF_ERROR(require_retirable(input, *node, params.lose_after));
    }
    if (params.automatic) {
      result.title += ", which is gone";
      append_steps(result.steps, node->name, {StepKind::Fence});
      append_arrival(result.steps, successor_name(node->name));
      continue;
    }
    if (active) {
      RETURN_IF_ERROR(require_running_cluster(input));
      append_arrival(result.steps, successor_name(node->name));
      append_retirement(input, result.steps, node->name);
      continue;
    }
    append_disposal(input, result.steps, node->name);
    // In a stopped cluster, the next `skep up` creates the machine.
    if (has_new_machine && is_served_by_others(input, node->name))
      append_arrival(result.steps, node->name);
  }
  return result;
}

/// Keeps the old machine and removes its successor, unless the old one is dead or has begun to
/// leave. Nodes that were already replaced stay on their new machines.
Result<Steps> unwind(const PolicyInput& input, const Operation& operation,
                     const ReplaceParams& params) {
  if (is_retirement_committed(input, operation)) return rest_of_retirement(operation);
  // The current step may be that of the old machine, or of its successor.
  const NodeId& current = operation.steps[operation.current].node;
  const NodeId& old = *std::ranges::find(params.nodes, configured_name(current), configured_name);
  const NodeState* predecessor = input.fleet.find(old);
  const NodeState* successor = input.fleet.find(successor_name(old));
  if (predecessor == nullptr) return Steps{};
  Steps steps;
  if (is_retiring(input.state, old)) append_steps(steps, old, {StepKind::Reinstate});
  // A successor that is already retiring belongs to a suspended operation.
  if (successor == nullptr || is_retiring(input.state, successor->name)) return steps;
  // Going back would destroy a working member in favor of one that is unreachable.
  const bool has_taken_over =
      is_active_member(input, *successor) && predecessor->phase != Phase::Online;
  if (has_taken_over) return rest_of_retirement(operation);
  append_retirement(input, steps, successor->name);
  return steps;
}

}  // namespace skep::coordinator::operations
