#include "coordinator/model/nodes/roster.h"

#include <algorithm>
#include <utility>

#include "common/explanation.h"
#include "common/machine_name.h"
#include "common/reasons/commands.h"
#include "common/reasons/policy.h"

namespace skep::coordinator {
namespace {

/// Returns whether the machine has been ordered or enrolled, and has not been removed since.
bool is_on_record(const Facts& facts, const NodeId& machine) {
  return facts.has(fact::kRosterEntry.of(machine)) || facts.has(fact::kAgentKey.of(machine));
}

NodeRole role_of(const RosterEntry& entry) {
  return entry.arbitrator ? NodeRole::Arbitrator : NodeRole::Data;
}

void use_recorded_addresses(const Facts& facts, NodeConfig& machine) {
  const auto entry = facts.find(fact::kRosterEntry.of(machine.name));
  if (!entry) return;
  machine.address = entry->address;
  machine.private_address = entry->private_address;
}

NodeConfig current_machine_of(NodeConfig node, const Facts& facts) {
  node.name = facts.find(fact::kCurrentMachine.of(node.name.value)).value_or(node.name);
  if (const auto entry = facts.find(fact::kRosterEntry.of(node.name))) {
    node.role_edited = node.role != role_of(*entry);
    node.role = role_of(*entry);
  }
  const bool moved = facts.find(fact::kReplacedAddress.of(node.name)) == node.address;
  if (moved) node.outdated_address = node.address;
  // During a replacement, skep.yaml may already have the address of the new host.
  if (moved || is_on_record(facts, successor_name(node.name))) use_recorded_addresses(facts, node);
  return node;
}

NodeConfig replacement_of(NodeConfig machine, const Facts& facts) {
  machine.name = successor_name(machine.name);
  machine.listing = Listing::Replacement;
  machine.outdated_address.clear();
  use_recorded_addresses(facts, machine);
  return machine;
}

NodeConfig deleted_machine(const NodeId& name, const Facts& facts) {
  const RosterEntry& entry = facts.get(fact::kRosterEntry.of(name));
  return {.name = name,
          .role = role_of(entry),
          .address = entry.address,
          .private_address = entry.private_address,
          .user = entry.user,
          .port = static_cast<std::uint16_t>(entry.port),
          .key = entry.key,
          .disk = entry.disk,
          .zone = entry.zone,
          .listing = Listing::Deleted};
}

}  // namespace

Config resolve_roster(Config config, const Facts& facts) {
  std::vector<NodeConfig>& roster = config.nodes;
  for (std::size_t i = 0, listed = roster.size(); i < listed; ++i) {
    roster[i] = current_machine_of(std::move(roster[i]), facts);
    if (is_on_record(facts, successor_name(roster[i].name)))
      roster.push_back(replacement_of(roster[i], facts));
  }
  for (const NodeId& name : facts.nodes()) {
    if (is_on_record(facts, name) && std::ranges::count(roster, name, &NodeConfig::name) == 0)
      roster.push_back(deleted_machine(name, facts));
  }
  return config;
}

const NodeConfig* find_in_roster(const std::vector<NodeConfig>& roster, const NodeId& name) {
  const NodeConfig* found = nullptr;
  for (const NodeConfig& machine : roster) {
    if (machine.name == name) return &machine;
    if (configured_name(machine.name) == name && machine.listing != Listing::Replacement)
      found = &machine;
  }
  return found;
}

FactUpdate roster_update(const NodeConfig& machine) {
  return {
      fact::kRosterEntry.of(machine.name),
      RosterEntry{machine.address, machine.private_address, machine.user, machine.port, machine.key,
                  machine.disk, machine.role == NodeRole::Arbitrator, machine.zone}};
}

NodeId host_owner(const ClusterState& state, const NodeConfig& node) {
  if (node.private_address.empty() || state.has(fact::kAgentKey.of(node.name))) return node.name;
  const std::vector<NodeId> enrolled = enrolled_nodes_at(state, node.private_address);
  return enrolled.empty() ? node.name : enrolled.front();
}

Result<void> check_roles_unchanged(const Config& roster) {
  const auto edited = std::ranges::find_if(roster.nodes, &NodeConfig::role_edited);
  if (edited == roster.nodes.end()) return {};
  const std::string name = configured_name(edited->name).value;
  return refusal(
      Reason::RoleChanged, "cannot change the role of " + name + ". Nothing was changed",
      {.fix = {"Restore its role in " + roster.path + ".",
               "Or add a node with the new role under another name, and delete " + name + "."}});
}

Result<void> check_host_is_pinned(const Config& config, const std::string& address,
                                  std::uint16_t port) {
  if (config.host_keys.empty() || !find_host_key(config.host_keys, address, port).empty())
    return {};
  return refusal(Reason::SshHostKeyNotPinned, "no host key is pinned for " + address,
                 {.fix = {"Add it to `host_keys` in " + config.path + ", then try again."}});
}

bool is_kept(const ClusterState& state, const NodeId& machine) {
  return state.has(fact::kKeptMachine.of(machine.value));
}

bool is_retiring(const ClusterState& state, const NodeId& machine) {
  return state.has(fact::kRetiring.of(machine));
}

bool is_detached(const ClusterState& state, const NodeId& machine) {
  return state.has(fact::kNeverJoined.of(machine)) || state.has(fact::kHasLeft.of(machine));
}

}  // namespace skep::coordinator
