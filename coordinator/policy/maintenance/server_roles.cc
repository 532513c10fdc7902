// Decides which node changes its server role next, and when it may.
//
// A server votes in the Raft groups: Consul's and, in swarm mode, that of the managers. A group
// works only while a majority of its voters is up, and it needs that majority to add or remove a
// voter too. A change of role that costs the quorum therefore cannot be undone by another one.
//
// The invariant is that no server gives up its vote before all the servers that should remain are
// seen voting. NodeState::server is the role that the ledger has given a node, and its health
// sample shows the role that it has. fact::kChangingRole names the node for which they may still
// differ.

#include "coordinator/policy/maintenance/server_roles.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "common/machine_name.h"
#include "common/reasons/policy.h"
#include "coordinator/config/zones.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/model/nodes/servers.h"
#include "coordinator/policy/bringup/gate_join.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/maintenance/permit.h"
#include "coordinator/policy/swarm/swarm.h"

namespace skep::coordinator {
namespace {

using ServerList = std::vector<const NodeState*>;

Listing listing_of(const PolicyInput& input, const NodeState& node) {
  return find_in_roster(input.config.nodes, node.name)->listing;
}

/// Returns the machine that is replacing `node`. Returns null if there is none, or if it is itself
/// being removed, as it is after an abort.
const NodeState* staying_successor(const PolicyInput& input, const NodeState& node) {
  const NodeState* successor = input.fleet.find(successor_name(node.name));
  return successor == nullptr || is_retiring(input.state, successor->name) ? nullptr : successor;
}

/// Returns one machine for each node that stays in the cluster. A machine and its replacement count
/// once, so that a replacement does not change how many servers the cluster should have.
ServerList server_candidates(const PolicyInput& input) {
  ServerList candidates;
  for (const NodeState& node : input.fleet.nodes) {
    if (listing_of(input, node) == Listing::Replacement) continue;
    const NodeState* holder =
        is_retiring(input.state, node.name) ? staying_successor(input, node) : &node;
    if (holder != nullptr) candidates.push_back(holder);
  }
  return candidates;
}

/// Returns the nodes that should be servers. A replacement shares the role of its predecessor until
/// that one retires, so it is already voting when the predecessor is demoted.
ServerList wanted_servers(const PolicyInput& input) {
  ServerList wanted = server_candidates(input);
  // Nodes that were deleted from skep.yaml come last. Otherwise current servers come first, and so
  // keep their role where the zones allow.
  std::ranges::stable_sort(wanted, {}, [&](const NodeState* node) {
    return std::pair(listing_of(input, *node) == Listing::Deleted, !node->server);
  });
  const std::size_t count = server_count(wanted.size(), input.config.max_servers);
  spread_over_zones(wanted, count, [&](const NodeState* node) {
    return find_in_roster(input.config.nodes, node->name)->zone;
  });
  wanted.resize(count);
  for (std::size_t i = 0; i < count; ++i) {
    if (const NodeState* successor = staying_successor(input, *wanted[i]))
      wanted.push_back(successor);
  }
  return wanted;
}

/// Returns whether the node is seen voting in every group if it is a server, and in none otherwise.
bool reports_its_role(const PolicyInput& input, const NodeState& node) {
  return node.phase == Phase::Online && node.health &&
         std::ranges::all_of(swarm_policy(input).raft_groups(), [&](protocol::RaftGroup group) {
           return is_voter(*node.health, group) == node.server;
         });
}

/// Returns whether the node runs no member, so that changing its role needs no permit.
bool is_before_join(const PolicyInput& input, const NodeState& node) {
  return !is_member(input.state, node.name) && !is_join_allowed(input.state, node.name) &&
         !(node.health && node.health->galera.container_running);
}

/// Returns whether the node's change of role is complete. The absence of a vote does not prove a
/// demotion: a manager whose Docker hangs reports none, but the group still counts it. A node that
/// has yet to join need not show a role, because it may not be in the swarm at all.
bool has_changed_role(const PolicyInput& input, const NodeState& node) {
  return reports_its_role(input, node) &&
         (swarm_policy(input).shows_role(node) || is_before_join(input, node));
}

bool can_change_role(const PolicyInput& input, const NodeState& node) {
  return node.phase == Phase::Online && !is_paused(input.state, node.name);
}

/// Returns the nodes to promote or, if all of `wanted` are servers already, the nodes to demote.
///
/// Moving the role in a group of three thus passes through four voters, which tolerate a failure,
/// and not through two, which tolerate none. A wanted node that is offline or paused cannot be
/// promoted, and holds back every demotion until it can.
ServerList due_role_changes(const PolicyInput& input, const ServerList& wanted) {
  // Every machine is retiring, so none could take the votes over.
  if (wanted.empty()) return {};
  const bool all_promoted = std::ranges::all_of(wanted, &NodeState::server);
  ServerList due;
  for (const NodeState& node : input.fleet.nodes) {
    const bool is_wanted = std::ranges::count(wanted, &node) > 0;
    const bool needs_promotion = is_wanted && !node.server;
    const bool needs_demotion = !is_wanted && node.server;
    const bool is_due = all_promoted ? needs_demotion : needs_promotion;
    if (!is_due || !can_change_role(input, node)) continue;
    // A retiring machine goes first: its operation is waiting for it to hand over its votes.
    due.insert(is_retiring(input.state, node.name) ? due.begin() : due.end(), &node);
  }
  return due;
}

/// Returns whether the node is a new machine whose promotion can be expected to finish.
bool is_new_server_starting(const PolicyInput& input, const NodeState& node) {
  return node.server && can_change_role(input, node) && is_before_join(input, node) &&
         !stuck_error(node, input.now.tick);
}

/// Returns whether a machine that runs no member may be promoted now. `changing` is another node
/// whose role is changing, or null.
///
/// The machine counts as a server from then on, so it must be prepared to start Consul at once. It
/// waits only for another new machine. A running member is not waited for, because its permit in
/// turn waits for this node.
bool may_promote_new_machine(const PolicyInput& input, const NodeState& node,
                             const NodeState* changing) {
  if (changing != nullptr && is_new_server_starting(input, *changing)) return false;
  return verified_stage(node, /*this_run_only=*/true) >= protocol::Stage::Prepared;
}

bool may_change_role_now(const PolicyInput& input, const NodeState& node,
                         const ServerList& wanted) {
  const NodeState* changing = input.fleet.find(input.state.get(fact::kChangingRole));
  if (changing == &node) changing = nullptr;
  const bool is_demotion = node.server;
  if (!is_demotion && is_before_join(input, node))
    return may_promote_new_machine(input, node, changing);

  // One change at a time: until it is complete, the number of voters is not known.
  if (changing != nullptr) return false;
  // A promotion in the ledger is not yet a vote, and a server may have failed since it had one.
  const auto votes = [&](const NodeState* server) { return reports_its_role(input, *server); };
  if (is_demotion && !std::ranges::all_of(wanted, votes)) return false;
  // The node must restart Consul. Begin only if it could get the permit for that now.
  return describe_permit_obstacle(input, node).empty();
}

/// Until they are recorded, the roles follow from skep.yaml, where an edit would move them without
/// any of the checks above.
std::optional<Decision> record_initial_servers(const PolicyInput& input) {
  Put put;
  std::vector<NodeId> names;
  for (const NodeState& node : input.fleet.nodes) {
    if (!node.server || input.state.has(fact::kServer.of(node.name))) continue;
    put.facts.set(fact::kServer.of(node.name), true);
    names.push_back(node.name);
  }
  if (names.empty()) return std::nullopt;
  return Decision{.entries = {std::move(put)},
                  .event = EventKind::ServerRoleChanged,
                  .message = "the Consul servers and swarm managers are " + join_names(names)};
}

std::string describe_role(bool server) {
  return server ? "a Consul server and swarm manager" : "a Consul client and swarm worker";
}

}  // namespace

std::optional<Decision> plan_server_roles(const PolicyInput& input) {
  if (!is_gate_open(input.state, fact::kBootstrapGate)) return std::nullopt;
  if (auto initial = record_initial_servers(input)) return initial;
  const NodeState* changing = input.fleet.find(input.state.get(fact::kChangingRole));
  if (changing != nullptr && has_changed_role(input, *changing)) {
    return Decision{.entries = {Put{{{fact::kChangingRole, kUnset}}}},
                    .node = changing->name,
                    .event = EventKind::ServerRoleChanged,
                    .message = "is now " + describe_role(changing->server)};
  }
  const ServerList wanted = wanted_servers(input);
  for (const NodeState* node : due_role_changes(input, wanted)) {
    if (!may_change_role_now(input, *node, wanted)) continue;
    return Decision{.entries = {Put{{{fact::kServer.of(node->name), !node->server},
                                     {fact::kChangingRole, node->name}}}},
                    .node = node->name,
                    .event = EventKind::ServerRoleChanged,
                    .message = "becoming " + describe_role(!node->server)};
  }
  return std::nullopt;
}

bool is_or_becomes_server(const PolicyInput& input, const NodeState& node) {
  return node.server || std::ranges::count(wanted_servers(input), &node) > 0;
}

Gate gate_promotion(const PolicyInput& input, const NodeState& node) {
  // As a client, the machine would have to restart Consul later, under a permit.
  const bool is_to_be_promoted = !node.server && is_gate_open(input.state, fact::kBootstrapGate) &&
                                 is_before_join(input, node) && is_or_becomes_server(input, node);
  if (!is_to_be_promoted) return Gate::pass();
  return Gate::wait(Reason::AwaitingRoleChange,
                    "waiting to become " + describe_role(true) + " (one node at a time)");
}

const NodeState* pending_role_change(const PolicyInput& input) {
  if (!is_gate_open(input.state, fact::kBootstrapGate)) return nullptr;
  const NodeState* changing = input.fleet.find(input.state.get(fact::kChangingRole));
  if (changing != nullptr) return can_change_role(input, *changing) ? changing : nullptr;
  const ServerList due = due_role_changes(input, wanted_servers(input));
  return due.empty() ? nullptr : due.front();
}

}  // namespace skep::coordinator
