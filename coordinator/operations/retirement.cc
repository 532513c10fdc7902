// Decides whether a machine may be taken out of the cluster, and with which steps.
//
// To *retire* a machine is to hand over its votes, stop its member, and destroy it. The invariant
// is that this loses no committed transaction, and costs neither Galera, Consul nor the swarm its
// quorum. policy/maintenance/removal.h has that rule for an established cluster. This file gives it
// only current evidence, and adds the cases that it cannot see: a cluster that is still being
// created, rows that differ, and a machine that is still running but cannot be stopped.
//
// There are two checks. require_retirable() decides whether an operation may start, and allows for
// the votes that it will move. find_removal_risk() decides whether the machine could be destroyed
// at this moment, and the steps VerifyRemoval, Leave and Destroy repeat it.
//
// A member is *active* if it is in Galera's Primary Component. A *server* is a Consul voter and
// swarm manager. The *state UUID* identifies the data's history, and is pinned by the first
// bootstrap. `lose_after` is the operator's consent to lose the transactions after that seqno.

#include "coordinator/operations/retirement.h"

#include <algorithm>
#include <span>
#include <tuple>
#include <utility>

#include "common/explanation.h"
#include "common/machine_name.h"
#include "common/reasons/commands.h"
#include "common/reasons/health.h"
#include "common/reasons/operations.h"
#include "common/reasons/providers.h"
#include "common/strings.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/model/nodes/routing.h"
#include "coordinator/model/nodes/servers.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/operations/targets.h"
#include "coordinator/policy/bringup/gate_bootstrap.h"
#include "coordinator/policy/explain/view_builder.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/maintenance/permit.h"
#include "coordinator/policy/maintenance/removal.h"
#include "coordinator/policy/maintenance/stop_order.h"
#include "coordinator/policy/recovery/data_differences.h"
#include "coordinator/policy/recovery/resync.h"
#include "coordinator/policy/swarm/swarm.h"

namespace skep::coordinator::operations {
namespace {

/// Returns what `skep status` would show now, without the old samples of offline nodes. Such a
/// sample would count a dead node as a copy of the data, and as a vote.
View observe_cluster(const PolicyInput& input) {
  const Request observe{};
  View view =
      build_view({input.config, observe, input.state, input.fleet, input.now}, {}, input.now);
  for (NodeView& node : view.nodes) {
    const Phase phase = input.fleet.find(node.name)->phase;
    if (phase != Phase::Online && phase != Phase::Refused) node.health.reset();
  }
  return view;
}

const NodeView& view_of(const View& view, const NodeState& node) {
  return *std::ranges::find(view.nodes, node.name, &NodeView::name);
}

/// Returns whether the other nodes that are seen voting are a majority of all servers. `node`
/// counts toward the total, because Raft keeps a destroyed voter in its configuration until a
/// leader removes it.
bool has_majority_without(const Fleet& fleet, const NodeState& node, protocol::RaftGroup group) {
  const auto voters = std::ranges::count_if(fleet.nodes, [&](const NodeState& other) {
    return &other != &node && other.phase == Phase::Online && other.health &&
           is_voter(*other.health, group);
  });
  return 2 * static_cast<std::size_t>(voters) > count_servers(fleet.nodes);
}

/// Returns whether the node is reachable, and has a difference that nobody has acknowledged. Seqnos
/// cannot show this: members at the same position can have different rows.
bool raises_data_differs(const PolicyInput& input, const NodeState& node) {
  return node.phase == Phase::Online && has_odd_data(input.state, node.name) &&
         !input.state.get(fact::kDifferingTables).empty();
}

/// Until a state UUID is pinned, only the bootstrap node can have data. It may have started, and
/// accepted writes, without the coordinator ever hearing of it.
std::optional<RemovalRefusal> check_new_cluster(const PolicyInput& input, const NodeState& node,
                                                std::optional<Seqno> lose_after) {
  const ClusterState& state = input.state;
  const std::string& name = node.name.value;
  const bool running = node.phase == Phase::Online && node.health && node.health->galera.answered;
  const bool may_have_bootstrapped = bootstrap_history(state).last_bootstrap_node == node.name;
  const bool accepts_total_loss = lose_after == 0;
  if (running || (may_have_bootstrapped && !accepts_total_loss)) {
    return RemovalRefusal{
        Reason::RemovalMayLoseData,
        name + " may have bootstrapped the cluster, and would then have the only copy of its data",
        {"skep up", "skep replace " + name + " --lose-after 0  # if it is permanently lost"}};
  }
  // There is a quorum to lose only from when the servers may start Consul until `skep down`.
  const bool has_raft_groups = is_gate_open(state, fact::kQuorateGate) && !state.has(fact::kDown);
  if (!node.server || !has_raft_groups) return std::nullopt;
  using enum protocol::RaftGroup;
  if (has_majority_without(input.fleet, node, Consul) &&
      (!has_voting_managers(state) || has_majority_without(input.fleet, node, Swarm))) {
    return std::nullopt;
  }
  return RemovalRefusal{Reason::RemovalBreaksQuorum,
                        "Consul or the swarm would have no quorum without " + name,
                        {"skep up", "If it is permanently lost, run `skep down`, then retry."}};
}

/// With another account's credentials, Skep would forget a machine that is still being billed.
std::optional<RemovalRefusal> check_known_to_provider(const NodeState& node) {
  const bool missing =
      node.provisioning.machine_exists == false || (node.machine && node.machine->missing);
  if (node.phase != Phase::Online || !missing) return std::nullopt;
  return RemovalRefusal{Reason::WrongAccount,
                        node.name.value + " is running, but the provider has no such machine",
                        {"Use the credentials of the account that ordered it."}};
}

/// Nothing stops the member on an existing host whose agent is unreachable. It would stay in the
/// cluster, and keep voting, after Skep had forgotten it. A view that is as large as the roster
/// shows that it is still there.
std::optional<RemovalRefusal> check_host_has_left(const View& view, const NodeView& host) {
  if (view.capabilities.manages_machines || host.health) return std::nullopt;
  const auto sees_every_node = [&](const NodeView& other) {
    return is_in_primary(other) && other.health->galera.size >= view.nodes.size();
  };
  if (std::ranges::none_of(view.nodes, sees_every_node)) return std::nullopt;
  return RemovalRefusal{Reason::NodeStillOnline,
                        host.name.value + " is unreachable, but its member is still in the cluster",
                        {"Shut the host down permanently, then retry."}};
}

/// `skep repair` ends without any particular node. Suspended, it would keep its table blocked for
/// the time of a full copy.
bool is_blocking_a_table(const Operation* operation) {
  return operation != nullptr && std::holds_alternative<RepairParams>(operation->params) &&
         !operation->obstacle;
}

bool destroys_machine(const Step& step) {
  return step.kind == StepKind::Destroy || step.kind == StepKind::ReleaseHost;
}

}  // namespace

bool is_active_member(const PolicyInput& input, const NodeState& node) {
  const std::string& uuid = input.state.get(fact::kStateUuid);
  return holds_data(node, uuid) || is_arbitrating(node, membership(input.fleet, uuid));
}

bool is_served_by_others(const PolicyInput& input, const NodeId& node) {
  return std::ranges::any_of(input.fleet.nodes, [&](const NodeState& other) {
    return other.name != node && accepts_queries(other, input.state.get(fact::kStateUuid));
  });
}

bool is_unused_machine(const ClusterState& state, const NodeId& node) {
  // After `skep state adopt`, a machine in use has no key until its agent has been reinstalled.
  return is_unenrolled(state, node) && !state.has(fact::kAdoptionPending) &&
         !state.has(fact::kNotAdopted.of(node));
}

std::vector<const NodeState*> retirement_order(const PolicyInput& input,
                                               const std::vector<NodeId>& names) {
  std::vector<const NodeState*> nodes;
  for (const NodeState& node : input.fleet.nodes) {
    if (std::ranges::count(names, node.name) > 0) nodes.push_back(&node);
  }
  const auto writer = current_writer(input.fleet, input.now.tick);
  std::ranges::stable_sort(nodes, {}, [&](const NodeState* node) {
    // An active member cannot be spared while another node is out, so those must go first.
    return std::tuple(node->phase == Phase::Online, is_active_member(input, *node),
                      node->name == writer);
  });
  return nodes;
}

bool is_repair(const PolicyInput& input, const std::vector<const NodeState*>& nodes) {
  if (is_blocking_a_table(current_operation(input.state))) return false;
  return std::ranges::none_of(nodes, [&](const NodeState* node) {
    // Two operations must not work on one machine, or on a machine and its successor.
    const NodeId successor = successor_name(node->name);
    const bool is_arriving =
        find_in_roster(input.config.nodes, node->name)->listing == Listing::Replacement;
    const bool is_being_replaced =
        input.fleet.find(successor) != nullptr && !is_retiring(input.state, successor);
    return is_active_member(input, *node) || is_retiring(input.state, node->name) || is_arriving ||
           is_being_replaced;
  });
}

std::optional<Seqno> accepted_loss(const Operation& operation) {
  const auto* replace = std::get_if<ReplaceParams>(&operation.params);
  return replace != nullptr ? replace->lose_after
                            : std::get<RemoveParams>(operation.params).lose_after;
}

Result<void> require_other_machine(const PolicyInput& input, const NodeId& machine) {
  if (!input.config.capabilities.manages_machines ||
      !contains(input.config.own_addresses, input.state.get(fact::kPrivateAddress.of(machine))))
    return {};
  return refusal(Reason::MachineRunsCoordinator,
                 "Skep itself runs on " + machine.value +
                     ", and would lose its state with that machine. Nothing was changed",
                 {.fix = {"Run `skep promote` on the standby, or move Skep to another machine with "
                          "`skep state export`. Then retry there."}});
}

Result<void> require_retirable(const PolicyInput& input, const NodeState& node,
                               std::optional<Seqno> lose_after) {
  if (node.phase == Phase::Online && is_paused(input.state, node.name)) {
    return refusal(Reason::NodePaused, node.name.value + " is paused. Nothing was changed",
                   {.fix = {"skep resume " + node.name.value}});
  }
  if (raises_data_differs(input, node)) return unique_rows_refusal(node.name, Reason::DataDiffers);
  auto refused = check_known_to_provider(node);
  const bool needs_check = !refused && !is_unused_machine(input.state, node.name);
  if (needs_check && !input.state.has(fact::kStateUuid)) {
    refused = check_new_cluster(input, node, lose_after);
  } else if (needs_check) {
    const View view = observe_cluster(input);
    refused = check_retirement(view, view_of(view, node), lose_after);
  }
  if (!refused) return {};
  return refusal(refused->reason, refused->message + ". Nothing was changed",
                 {.fix = refused->fix});
}

std::optional<Error> find_removal_risk(const PolicyInput& input, const NodeState& node,
                                       std::optional<Seqno> lose_after) {
  if (raises_data_differs(input, node)) return unique_rows_refusal(node.name, Reason::DataDiffers);
  auto refused = check_known_to_provider(node);
  const bool needs_check = !refused && !is_unused_machine(input.state, node.name);
  if (needs_check && !input.state.has(fact::kStateUuid)) {
    refused = check_new_cluster(input, node, lose_after);
  } else if (needs_check) {
    View view = observe_cluster(input);
    // A member that has just lost power still looks healthy in its last sample. Only a fresh one
    // makes it count as serving.
    for (NodeView& other : view.nodes) {
      if (!is_known_serving(input, *input.fleet.find(other.name)))
        other.stage = std::min(other.stage, protocol::Stage::Networked);
    }
    const NodeView& own = view_of(view, node);
    // A replacement that never joined has no data, but is promoted early, so it may have a vote.
    const bool never_joined = input.state.has(fact::kNeverJoined.of(node.name));
    refused = never_joined ? check_vote_removal(view, own)
                           : check_removal(view, node.name, own.isolated, lose_after);
    if (!refused) refused = check_host_has_left(view, own);
  }
  if (!refused) return std::nullopt;
  return refusal(refused->reason, refused->message, {.fix = refused->fix});
}

std::optional<Error> find_destruction_risk(const PolicyInput& input, const NodeState& node,
                                           const Operation& operation) {
  // A destruction cannot be called back. A provider that has not answered yet counts as well: the
  // step destroys nothing until it has, and this check is then repeated.
  const bool may_be_gone = node.provisioning.destroyed || node.provisioning.destruction.busy ||
                           !node.provisioning.machine_exists.value_or(false);
  if (may_be_gone && is_committed(operation.steps[operation.current])) return std::nullopt;
  if (!is_active_member(input, node))
    return find_removal_risk(input, node, accepted_loss(operation));
  return refusal(Reason::NodeStillOnline, node.name.value + " has rejoined the cluster",
                 {.fix = {"skep status"}});
}

// VerifyRemoval is the last step that can be undone. Leave needs the machine's agent, so it comes
// before the machine is destroyed.
void append_disposal(const PolicyInput& input, Steps& steps, const NodeId& node) {
  const StepKind last =
      input.config.capabilities.manages_machines ? StepKind::Destroy : StepKind::ReleaseHost;
  append_steps(steps, node, {StepKind::VerifyRemoval, StepKind::Leave, last});
}

// HandOver comes before Reserve, because moving a vote to another node can need a permit, and none
// is granted while this one is reserved. Stop comes before VerifyRemoval, because only a stopped
// member has a final position.
void append_retirement(const PolicyInput& input, Steps& steps, const NodeId& node) {
  append_steps(steps, node,
               {StepKind::HandOver, StepKind::Reserve, StepKind::Drain, StepKind::Stop});
  append_disposal(input, steps, node);
}

bool is_retirement_committed(const PolicyInput& input, const Operation& operation) {
  const Step& step = operation.steps[operation.current];
  const NodeState* node = input.fleet.find(step.node);
  if (node == nullptr) return false;
  if (input.state.get(fact::kMaintenance.of(step.node)) == Maintenance::Leaving) return true;
  // A machine that was taken for dead can still be kept if its destruction has become unsafe.
  return destroys_machine(step) && is_committed(step) &&
         !find_destruction_risk(input, *node, operation);
}

Steps rest_of_retirement(const Operation& operation) {
  const auto rest = std::span(operation.steps).subspan(operation.current);
  return {rest.begin(), std::ranges::find_if(rest, destroys_machine) + 1};
}

}  // namespace skep::coordinator::operations
