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
bool was_installed(const Record& record, const NodeId& node) {
  return record.has(fact::kAgentKey.of(node)) ||
         std::ranges::any_of(record.intents, [&](const Intent& one) {
           return one.kind() == IntentKind::Install && one.node == node;
         });
}

/// Members and probes have their addresses in the overlay by them.
std::uint32_t most_numbers(const Config& config) {
  constexpr std::uint32_t kBefore = kFirstOverlayHost + kOverlayProbes + 1;
  const std::string& subnet = config.overlay_subnet;
  const auto prefix = parse_integer<std::uint32_t>(subnet.substr(subnet.find('/') + 1)).value_or(0);
  // The config has proved that the nodes fit; a /24 holds all there may be.
  if (prefix <= 24 || prefix > 32) return kNumbersMost;
  const std::uint32_t size = 1U << (32 - prefix);
  return size <= kBefore ? kNumbersMost : std::min(kNumbersMost, size - kBefore);
}

/// Whoever has none comes last; a number that was given up is given again only where they run out.
std::uint32_t next_number(std::set<std::uint32_t>& taken, std::uint32_t most) {
  std::uint32_t number = taken.empty() ? 0 : *taken.rbegin() + 1;
  if (number >= most) number = 0;
  while (!taken.insert(number).second) ++number;
  return number;
}

/// Of the YAML, or with an agent that runs somewhere.
std::set<std::uint32_t> taken_numbers(const Config& config, const Record& record) {
  std::set<std::uint32_t> taken;
  for (const NodeId& node : record.facts.nodes_with(fact::kNodeNumber)) {
    const bool named =
        std::ranges::find(config.nodes, node, &NodeConfig::name) != config.nodes.end();
    const bool lives =
        record.has(fact::kAgentKey.of(node)) || record.has(fact::kNotAdopted.of(node));
    if (named || lives) taken.insert(number_of(record, node, 0));
  }
  return taken;
}

std::map<NodeId, std::uint32_t> numbers(const Config& config, const Record& record) {
  std::set<std::uint32_t> taken = taken_numbers(config, record);
  std::map<NodeId, std::uint32_t> all;
  // A name that was misspelled for a while, before anything was installed, may find another with
  // its number.
  std::set<std::uint32_t> given;
  // A ledger of before numbers: who was installed has the address of its place among those.
  for (const bool installed : {true, false}) {
    for (const NodeConfig& node : config.nodes) {
      if (installed != was_installed(record, node.name)) continue;
      const bool keeps = record.has(fact::kNodeNumber.of(node.name)) &&
                         given.insert(number_of(record, node.name, 0)).second;
      all[node.name] =
          keeps ? number_of(record, node.name, 0) : next_number(taken, most_numbers(config));
    }
  }
  return all;
}

}  // namespace

std::uint32_t number_of(const Record& record, const NodeId& node, std::size_t place) {
  return static_cast<std::uint32_t>(record.find(fact::kNodeNumber.of(node)).value_or(place));
}

Config in_order(Config config, const Record& record) {
  const auto order = numbers(config, record);
  std::ranges::stable_sort(config.nodes, {},
                           [&](const NodeConfig& node) { return order.at(node.name); });
  return config;
}

FactUpdates new_numbers(const Config& config, const Record& record) {
  FactUpdates facts;
  for (const auto& [node, number] : numbers(config, record)) {
    const auto key = fact::kNodeNumber.of(node);
    if (record.find(key) != number) facts.set(key, number);
  }
  return facts;
}

std::string overlay_address(const std::string& subnet, std::uint32_t number) {
  const auto network = parse_cidr(subnet);
  return network ? format_ipv4(network->first() + kFirstOverlayHost + number) : "";
}

}  // namespace skep::coordinator
