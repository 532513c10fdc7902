#include "coordinator/policy/bringup/node_number.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "common/ipv4.h"
#include "coordinator/config/limits.h"

namespace skep::coordinator {
namespace {

/// Also true while the machine is being replaced: its key is gone, but the intent remains.
bool was_installed(const ClusterState& state, const NodeId& node) {
  return state.has(fact::kAgentKey.of(node)) ||
         std::ranges::any_of(state.intents, [&](const Intent& entry) {
           return entry.kind() == IntentKind::Install && entry.node == node;
         });
}

/// Takes the number after the highest. Freed numbers are reused only when the limit is reached.
std::uint32_t next_number(std::set<std::uint32_t>& taken) {
  std::uint32_t number = taken.empty() ? 0 : *taken.rbegin() + 1;
  if (number >= kNodeNumberLimit) number = 0;
  while (!taken.insert(number).second) ++number;
  return number;
}

/// Returns the numbers of nodes that are in skep.yaml or may still be running. The number
/// determines the overlay address, so giving one away would put two members on one address.
std::set<std::uint32_t> taken_numbers(const Config& config, const ClusterState& state) {
  std::set<std::uint32_t> taken;
  for (const NodeId& node : state.facts.nodes_with(fact::kNodeNumber)) {
    const bool named =
        std::ranges::find(config.nodes, node, &NodeConfig::name) != config.nodes.end();
    const bool may_be_running =
        state.has(fact::kAgentKey.of(node)) || state.has(fact::kNotAdopted.of(node));
    if (named || may_be_running) taken.insert(node_number(state, node, 0));
  }
  return taken;
}

std::map<NodeId, std::uint32_t> compute_numbers(const Config& config, const ClusterState& state) {
  std::set<std::uint32_t> taken = taken_numbers(config, state);
  std::map<NodeId, std::uint32_t> all;
  // Two names can have the same number if one was briefly misspelled before it was installed.
  std::set<std::uint32_t> given;
  // Installed nodes go first, so that they keep their addresses.
  for (const bool installed : {true, false}) {
    for (const NodeConfig& node : config.nodes) {
      if (installed != was_installed(state, node.name)) continue;
      const bool keeps = state.has(fact::kNodeNumber.of(node.name)) &&
                         given.insert(node_number(state, node.name, 0)).second;
      all[node.name] = keeps ? node_number(state, node.name, 0) : next_number(taken);
    }
  }
  return all;
}

}  // namespace

std::uint32_t node_number(const ClusterState& state, const NodeId& node, std::size_t fallback) {
  return static_cast<std::uint32_t>(state.find(fact::kNodeNumber.of(node)).value_or(fallback));
}

Config sort_by_node_number(Config config, const ClusterState& state) {
  const auto order = compute_numbers(config, state);
  std::ranges::stable_sort(config.nodes, {},
                           [&](const NodeConfig& node) { return order.at(node.name); });
  return config;
}

FactUpdates assign_node_numbers(const Config& config, const ClusterState& state) {
  FactUpdates facts;
  for (const auto& [node, number] : compute_numbers(config, state)) {
    const auto key = fact::kNodeNumber.of(node);
    if (state.find(key) != number) facts.set(key, number);
  }
  return facts;
}

std::string overlay_address(const std::string& subnet, std::uint32_t number) {
  const auto network = parse_cidr(subnet);
  return network ? format_ipv4(network->first() + kFirstOverlayHost + number) : "";
}

}  // namespace skep::coordinator
