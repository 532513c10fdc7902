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

const NodeState* staying_successor(const PolicyInput& input, const NodeState& node) {
  const NodeState* successor = input.fleet.find(successor_name(node.name));
  return successor == nullptr || is_retiring(input.state, successor->name) ? nullptr : successor;
}

/// Returns the nodes that should be servers. Current servers keep their role where the zones allow.
/// A replacement shares the role of its predecessor until that one retires.
ServerList wanted_servers(const PolicyInput& input) {
  ServerList wanted;
  for (const NodeState& node : input.fleet.nodes) {
    if (listing_of(input, node) == Listing::Replacement) continue;
    const NodeState* holder =
        is_retiring(input.state, node.name) ? staying_successor(input, node) : &node;
    if (holder != nullptr) wanted.push_back(holder);
  }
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

bool has_changed_role(const PolicyInput& input, const NodeState& node) {
  return reports_its_role(input, node) &&
         (swarm_policy(input).shows_role(node) || is_before_join(input, node));
}

bool can_change_role(const PolicyInput& input, const NodeState& node) {
  return node.phase == Phase::Online && !is_paused(input.state, node.name);
}

/// Returns the nodes whose role differs from `wanted`, in the order in which to change them.
ServerList due_role_changes(const PolicyInput& input, const ServerList& wanted) {
  const bool promoting = !std::ranges::all_of(wanted, &NodeState::server);
  ServerList due;
  for (const NodeState& node : input.fleet.nodes) {
    const bool is_wanted = std::ranges::count(wanted, &node) > 0;
    if (is_wanted != node.server && is_wanted == promoting && can_change_role(input, node))
      due.insert(is_retiring(input.state, node.name) ? due.begin() : due.end(), &node);
  }
  return wanted.empty() ? ServerList{} : due;
}

bool may_change_role_now(const PolicyInput& input, const NodeState& node,
                         const ServerList& wanted) {
  const NodeState* other = input.fleet.find(input.state.get(fact::kChangingRole));
  if (other == &node) other = nullptr;
  if (!node.server && is_before_join(input, node)) {
    // A running member is not waited for, because its permit in turn waits for this node.
    const bool queued = other != nullptr && other->server && can_change_role(input, *other) &&
                        is_before_join(input, *other) && !stuck_error(*other, input.now.tick);
    return !queued && verified_stage(node, true) >= protocol::Stage::Prepared;
  }
  const auto votes = [&](const NodeState* server) { return reports_its_role(input, *server); };
  return other == nullptr && (!node.server || std::ranges::all_of(wanted, votes)) &&
         describe_permit_obstacle(input, node).empty();
}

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
  if (node.server || !is_gate_open(input.state, fact::kBootstrapGate) ||
      !is_before_join(input, node) || std::ranges::count(wanted_servers(input), &node) == 0) {
    return Gate::pass();
  }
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
