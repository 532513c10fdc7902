// The roster is the set of machines that the cluster consists of right now. A node in skep.yaml can
// have several machines in turn. Some reuse its name, and a *successor*, which runs beside the old
// machine, gets the next one: sw2-gen2.
//
// Invariant: a new machine inherits nothing by accident. Facts are stored by machine name, and the
// old machine's key, membership or permit would all be wrong for an empty one. Forgetting a machine
// therefore deletes every fact about it, and the few that must survive are named explicitly.

#include "coordinator/operations/roster_changes.h"

#include <algorithm>
#include <utility>

#include "common/machine_name.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/operations/retirement.h"
#include "coordinator/policy/bringup/node_number.h"
#include "coordinator/policy/maintenance/auto_replace.h"
#include "coordinator/policy/security/revocation.h"

namespace skep::coordinator::operations {
namespace {

/// How many removed machines the nodes are told about.
constexpr std::size_t kMaxRemovedPeers = 16;

/// Puts `name` in the roster as the machine that follows `old`, on its new host if it has one.
FactUpdates new_machine_facts(const ReplaceParams& params, const NodeConfig& old,
                              const NodeId& name) {
  NodeConfig machine = old;
  machine.name = name;
  if (params.addresses.empty()) return {roster_update(machine)};
  const auto index = std::ranges::find(params.nodes, old.name) - params.nodes.begin();
  machine = with_host(std::move(machine), params.addresses.begin()[index]);
  FactUpdates facts{roster_update(machine)};
  const std::string& listed = old.outdated_address.empty() ? old.address : old.outdated_address;
  if (listed != machine.address) facts.set(fact::kReplacedAddress.of(name), listed);
  return facts;
}

FactUpdates unset_machine_facts(const ClusterState& state, const NodeId& machine) {
  FactUpdates facts;
  for (FactId id = 0; id < kFactCount; ++id) {
    if (kFactSchema[id].scope == FactScope::Node) facts.add({id, machine.value, kUnset});
  }
  // A new machine of the same name has no Raft state to recover a quorum from.
  if (state.get(fact::kQuorumRecovery).survivor == machine) facts.unset(fact::kQuorumRecovery);
  if (state.get(fact::kChangingRole) == machine) facts.unset(fact::kChangingRole);
  return facts;
}

/// An open intent would pass to the next machine of this name. With a bootstrap, for example, the
/// other members would wait for an empty machine to start the cluster.
void close_machine_intents(const ClusterState& state, const NodeId& machine,
                           std::vector<Entry>& entries) {
  using enum IntentKind;
  for (const IntentKind kind : {Provision, Install, Bootstrap, Permit, DiskGrant}) {
    if (const Intent* open = state.open(kind, machine))
      entries.emplace_back(End::failed(*open, "the machine was removed"));
  }
}

/// Lets the other nodes delete the machine from the swarm and from Consul.
FactUpdate announce_removal(const ClusterState& state, const NodeId& machine) {
  std::vector<protocol::Peer> removed = state.get(fact::kRemovedPeers);
  if (removed.size() >= kMaxRemovedPeers) removed.erase(removed.begin());
  removed.push_back(
      {.node = machine, .private_address = state.get(fact::kPrivateAddress.of(machine))});
  return {fact::kRemovedPeers, std::move(removed)};
}

bool has_kept_machine(const ClusterState& state, const NodeId& node) {
  return std::ranges::any_of(state.facts.all(fact::kKeptMachine), [&](const auto& kept) {
    return configured_name(NodeId(kept.first)) == node;
  });
}

/// Returns the facts that delete a machine, and that revoke whatever it knew.
FactUpdates removal_facts(const ClusterState& state, const NodeId& machine) {
  FactUpdates facts = unset_machine_facts(state, machine);
  if (is_unused_machine(state, machine)) return facts;
  facts.add(announce_removal(state, machine));
  facts.add(mark_tokens_exposed(state));
  facts.set(fact::kJoinTokenVersion, state.get(fact::kJoinTokenVersion) + 1);
  return facts;
}

/// The next machine of this name takes over the overlay address and the role of the old one, and
/// its place in a rollout of settings.
void replace_in_place(const PolicyInput& input, const ReplaceParams& params, const NodeConfig& old,
                      FactUpdates& facts) {
  facts.keep(fact::kNodeNumber.of(old.name));
  facts.keep(fact::kServer.of(old.name));
  facts.keep(fact::kNodeSettings.of(old.name));
  if (input.config.capabilities.manages_machines) {
    // The other nodes' peer lists then change once, not twice.
    return facts.keep(fact::kPrivateAddress.of(old.name));
  }
  if (!params.addresses.empty()) facts.append(new_machine_facts(params, old, old.name));
  // The host's disk may turn up again, with rows that the others continued without. An excluded
  // node is never chosen for a bootstrap.
  const bool needed_consent_to_loss =
      params.lose_after && find_removal_risk(input, *input.fleet.find(old.name), std::nullopt);
  if (needed_consent_to_loss) {
    facts.set(fact::kExcluded.of(old.name),
              Exclusion{protocol::Position{input.state.get(fact::kStateUuid), *params.lose_after}});
  }
}

}  // namespace

NodeConfig with_host(NodeConfig old, const std::string& host) {
  const std::size_t separator = host.find('=');
  old.address = host.substr(0, separator);
  old.private_address = separator == std::string::npos ? host : host.substr(separator + 1);
  return old;
}

std::vector<Entry> add_successor(const PolicyInput& input, const ReplaceParams& params,
                                 const NodeConfig& old) {
  const NodeId name = successor_name(old.name);
  FactUpdates facts = new_machine_facts(params, old, name);
  // Otherwise a machine that never comes up would hold up every recovery and every permit.
  facts.set(fact::kNeverJoined.of(name), true);
  Config grown = input.config;
  grown.nodes.push_back({.name = name});
  facts.append(assign_node_numbers(grown, input.state));
  return {Put{std::move(facts)}};
}

std::vector<Entry> forget_machine(const PolicyInput& input, const Operation& operation,
                                  const NodeState& node) {
  const NodeConfig& old = *find_in_roster(input.config.nodes, node.name);
  const NodeId listed_name = configured_name(node.name);
  const NodeId successor = successor_name(node.name);
  const auto current = fact::kCurrentMachine.of(listed_name.value);
  const auto* replace = std::get_if<ReplaceParams>(&operation.params);

  const bool has_successor =
      input.fleet.find(successor) != nullptr && !is_retiring(input.state, successor);
  const bool ends_deleted_node =
      old.listing == Listing::Deleted && input.state.get(current) == node.name;
  const bool is_replaced_in_place = old.listing == Listing::Current && replace != nullptr &&
                                    std::ranges::count(replace->nodes, node.name) > 0;

  FactUpdates facts = removal_facts(input.state, node.name);
  if (has_successor) {
    facts.set(current, successor);
  } else if (ends_deleted_node) {
    // Otherwise a node that is added under this name again would get the kept machine.
    if (!has_kept_machine(input.state, listed_name)) facts.unset(current);
  } else if (is_replaced_in_place) {
    replace_in_place(input, *replace, old, facts);
  } else if (old.listing == Listing::Current) {
    // The node is still in skep.yaml, and this run may go on to create its next machine.
    facts.keep(fact::kNodeNumber.of(node.name));
  }
  std::vector<Entry> entries{Put{std::move(facts)}};
  close_machine_intents(input.state, node.name, entries);
  return entries;
}

std::vector<Entry> keep_machine(const PolicyInput& input, const Operation& operation,
                                const NodeState& node) {
  const ClusterState& state = input.state;
  const NodeConfig& old = *find_in_roster(input.config.nodes, node.name);
  const NodeId listed_name = configured_name(node.name);
  const NodeId successor = successor_name(node.name);
  std::vector<Utc> replacements = recent_replacements(input);
  replacements.push_back(input.now.utc);

  FactUpdates facts = removal_facts(state, node.name);
  facts.set(fact::kKeptMachine.of(node.name.value),
            KeptMachine{.id = node.machine ? node.machine->id : "",
                        .private_address = state.get(fact::kPrivateAddress.of(node.name))});
  facts.set(fact::kAutomaticReplacements, std::move(replacements));
  facts.set(fact::kCurrentMachine.of(listed_name.value), successor);
  facts.set(fact::kServer.of(successor), node.server);
  facts.set(fact::kNodeSettings.of(successor), state.find(fact::kNodeSettings.of(node.name)));

  std::vector<Entry> entries = add_successor(input, std::get<ReplaceParams>(operation.params), old);
  entries.emplace_back(Put{std::move(facts)});
  close_machine_intents(state, node.name, entries);
  return entries;
}

// The epoch is not reset. kWipedEpoch makes the bootstraps up to it count for nothing, so the next
// one may start with an empty database.
std::vector<Entry> forget_cluster(const ClusterState& state) {
  FactUpdates facts{{fact::kStateUuid, kUnset},       {fact::kHighestSeqno, kUnset},
                    {fact::kLastStoppedNode, kUnset}, {fact::kLastStoppedPosition, kUnset},
                    {fact::kLastMember, kUnset},      {fact::kRestoredBackup, kUnset},
                    {fact::kRemovedPeers, kUnset},    {fact::kDownWipesData, kUnset},
                    {fact::kDownPurges, kUnset},      {fact::kWipedEpoch, state.get(fact::kEpoch)},
                    {fact::kDown, DownState::Done}};
  for (const auto& [name, machine] : state.facts.all(fact::kCurrentMachine)) {
    if (!has_kept_machine(state, NodeId(name))) facts.unset(fact::kCurrentMachine.of(name));
  }
  std::vector<Entry> entries;
  for (const NodeId& machine : state.facts.nodes()) {
    facts.append(unset_machine_facts(state, machine));
    close_machine_intents(state, machine, entries);
  }
  entries.emplace_back(Put{std::move(facts)});
  return entries;
}

}  // namespace skep::coordinator::operations
