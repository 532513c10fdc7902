#include "coordinator/policy/node_number.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "common/ipv4.h"
#include "common/strings.h"
#include "coordinator/config/limits.h"

namespace skep::coordinator {
namespace {

/// Of it, or of a machine that was there before it: an intent outlives what is known of a machine.
bool was_installed(const ClusterState& state, const NodeId& node) {
  return state.has(fact::kAgentKey.of(node)) ||
         std::ranges::any_of(state.intents, [&](const Intent& entry) {
           return entry.kind() == IntentKind::Install && entry.node == node;
         });
}

/// Members and probes have their addresses in the overlay by them.
std::uint32_t node_number_limit(const Config& config) {
  constexpr std::uint32_t kReserved = kFirstOverlayHost + kOverlayProbeOffset + 1;
  const std::string& subnet = config.overlay_subnet;
  const auto prefix = parse_integer<std::uint32_t>(subnet.substr(subnet.find('/') + 1)).value_or(0);
  // The config has proved that the nodes fit; a /24 holds all there may be.
  if (prefix <= 24 || prefix > 32) return kNodeNumberLimit;
  const std::uint32_t size = 1U << (32 - prefix);
  return size <= kReserved ? kNodeNumberLimit : std::min(kNodeNumberLimit, size - kReserved);
}

/// Whoever has none comes last; a number that was given up is given again only where they run out.
std::uint32_t next_number(std::set<std::uint32_t>& taken, std::uint32_t maximum) {
  std::uint32_t number = taken.empty() ? 0 : *taken.rbegin() + 1;
  if (number >= maximum) number = 0;
  while (!taken.insert(number).second) ++number;
  return number;
}

/// Of the YAML, or with an agent that runs somewhere.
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
  // A name that was misspelled for a while, before anything was installed, may find another with
  // its number.
  std::set<std::uint32_t> given;
  // A ledger of before numbers: who was installed has the address of its place among those.
  for (const bool installed : {true, false}) {
    for (const NodeConfig& node : config.nodes) {
      if (installed != was_installed(state, node.name)) continue;
      const bool keeps = state.has(fact::kNodeNumber.of(node.name)) &&
                         given.insert(node_number(state, node.name, 0)).second;
      all[node.name] =
          keeps ? node_number(state, node.name, 0) : next_number(taken, node_number_limit(config));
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
