#include "coordinator/policy/node_number.h"

#include <algorithm>
#include <charconv>
#include <set>
#include <string_view>
#include <utility>

#include "coordinator/limits.h"

namespace skep::coordinator {
namespace {

constexpr std::string_view kNumber = "number";

/// Of it, or of a machine that was there before it: an intent outlives what is known of a machine.
bool was_installed(const Record& record, const NodeId& node) {
  return !record.fact(of_node(node, "agent_key")).empty() ||
         std::ranges::any_of(record.intents, [&](const Intent& one) {
           return one.kind == "install" && one.node == node;
         });
}

/// Members and probes have their addresses in the overlay by them.
std::uint32_t most_numbers(const Config& config) {
  constexpr std::uint32_t kBefore = kFirstOverlayHost + kOverlayProbes + 1;
  const std::string& subnet = config.overlay_subnet;
  std::uint32_t prefix = 0;
  std::from_chars(subnet.data() + subnet.find('/') + 1, subnet.data() + subnet.size(), prefix);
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
  constexpr std::string_view kHead = "node/";
  const std::string tail = "/" + std::string(kNumber);
  std::set<std::uint32_t> taken;
  for (const auto& [name, value] : record.facts) {
    if (!name.starts_with(kHead) || !name.ends_with(tail) || value.empty()) continue;
    const NodeId node(name.substr(kHead.size(), name.size() - kHead.size() - tail.size()));
    const bool named =
        std::ranges::find(config.nodes, node, &NodeConfig::name) != config.nodes.end();
    const bool lives = !record.fact(of_node(node, "agent_key")).empty() ||
                       !record.fact(of_node(node, "left_behind")).empty();
    if (named || lives) taken.insert(static_cast<std::uint32_t>(record.number(name)));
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
      const bool keeps = !record.fact(of_node(node.name, kNumber)).empty() &&
                         given.insert(number_of(record, node.name, 0)).second;
      all[node.name] =
          keeps ? number_of(record, node.name, 0) : next_number(taken, most_numbers(config));
    }
  }
  return all;
}

}  // namespace

std::uint32_t number_of(const Record& record, const NodeId& node, std::size_t place) {
  return static_cast<std::uint32_t>(record.number(of_node(node, kNumber), place));
}

Config in_order(Config config, const Record& record) {
  const auto order = numbers(config, record);
  std::ranges::stable_sort(config.nodes, {},
                           [&](const NodeConfig& node) { return order.at(node.name); });
  return config;
}

std::map<std::string, std::string> new_numbers(const Config& config, const Record& record) {
  std::map<std::string, std::string> facts;
  for (const auto& [node, number] : numbers(config, record)) {
    const std::string name = of_node(node, kNumber);
    if (record.fact(name) != std::to_string(number)) facts[name] = std::to_string(number);
  }
  return facts;
}

std::string overlay_address(const std::string& subnet, std::uint32_t number) {
  std::uint32_t address = 0;
  const char* at = subnet.data();
  const char* const end = subnet.data() + subnet.size();
  for (int i = 0; i < 4; ++i) {
    std::uint32_t part = 0;
    at = std::from_chars(at, end, part).ptr;
    address = (address << 8U) | (part & 0xffU);
    if (at != end) ++at;
  }
  address += kFirstOverlayHost + number;
  return std::to_string(address >> 24U) + "." + std::to_string((address >> 16U) & 0xffU) + "." +
         std::to_string((address >> 8U) & 0xffU) + "." + std::to_string(address & 0xffU);
}

}  // namespace skep::coordinator
