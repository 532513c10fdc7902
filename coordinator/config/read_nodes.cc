// Reads the `nodes` list and checks the nodes against each other.

#include <algorithm>

#include "common/machine_name.h"
#include "common/strings.h"
#include "coordinator/config/host_name.h"
#include "coordinator/config/limits.h"
#include "coordinator/config/provider_schema.h"
#include "coordinator/config/readers.h"
#include "coordinator/config/zones.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::coordinator::config {
namespace {

using Kind = Tree::Kind;

std::string node_key(std::size_t index) {
  return "nodes[" + std::to_string(index) + "]";
}

void check_name(Diagnostics& errors, Location location, const std::string& key,
                const std::string& name) {
  if (machine_generation(NodeId(name)) > 1) {
    errors.add(location, key,
               "names that end in -genN are reserved for replacement machines; use " +
                   configured_name(NodeId(name)).value);
  } else if (is_host_name(name) && name.size() > kMaxNodeNameLength) {
    errors.add(location, key,
               "the name is too long; the maximum is " + std::to_string(kMaxNodeNameLength) +
                   " characters");
  }
  if (is_host_name(name)) return;
  const std::string suggestion = suggest_host_name(name);
  errors.add(location, key,
             "\"" + name + "\" is not a valid host name (lower-case letters, digits and hyphens)" +
                 (suggestion.empty() ? "" : "; try " + suggestion));
}

/// A provider that creates machines also chooses their addresses and SSH settings.
void reject_ssh_settings(Section& section, const std::string& provider) {
  for (const char* key : {"address", "private_address", "user", "port", "key"}) {
    const Tree* value = section.find(key);
    if (value == nullptr) continue;
    section.add_error(
        *value, key,
        "not allowed with the " + provider +
            " provider; remove it, or set `provider: hosts` to use existing machines");
  }
}

void read_node(Diagnostics& errors, const Tree& tree, std::size_t index,
               const ProviderSchema& provider, Config& config) {
  NodeConfig node;
  node.line = tree.location.line;
  std::string key = node_key(index);
  Location name_location = tree.location;
  if (tree.kind == Kind::Scalar) {
    node.name = NodeId(tree.text);
    const Tree no_keys;
    Section section(errors, no_keys, key);
    provider.read_node(section, config, node);
    if (!config.capabilities.manages_machines) {
      errors.add(tree.location, key,
                 "the " + config.provider + " provider needs an address, as in {name: " +
                     tree.text + ", address: 10.0.8.11}");
    }
  } else {
    Section section(errors, tree, key);
    const Tree* name = section.find("name");
    std::string text;
    if (name == nullptr) {
      if (tree.kind == Kind::Map || tree.empty())
        errors.add(tree.location, key, "the node has no name; add one, as in {name: sw1}");
    } else {
      name_location = name->location;
      node.line = name_location.line;
      if (section.read_scalar(*name, key + ".name", text) && text.empty()) {
        errors.add(name_location, key + ".name", "must not be empty");
      }
    }
    key += ".name";
    node.name = NodeId(text);
    provider.read_node(section, config, node);
    if (!config.capabilities.manages_machines) {
      if (node.address.empty() && tree.kind == Kind::Map) {
        errors.add(tree.location, section.full_key("address"),
                   "missing; set the IP address or DNS name that SSH connects to");
      }
    } else {
      reject_ssh_settings(section, config.provider);
    }
    section.read_declared(node_settings(node), "nodes.*");
    read_zone(section, node.zone);
    const Tree* disk = section.find("disk");
    if (disk != nullptr && section.read_scalar(*disk, section.full_key("disk"), node.disk) &&
        (!node.disk.starts_with("/dev/") || node.disk.ends_with('/') ||
         node.disk.find("..") != std::string::npos)) {
      section.add_error(*disk, "disk",
                        "\"" + node.disk + "\" is not a device path such as /dev/vdb");
    }
    section.report_unknown_keys();
    if (text.empty()) return;
  }
  check_name(errors, name_location, key, node.name.value);
  const auto duplicate = std::ranges::find_if(
      config.nodes, [&](const NodeConfig& other) { return other.name == node.name; });
  if (duplicate != config.nodes.end()) {
    const std::string complaint =
        duplicate->line == node.line
            ? " is listed twice"
            : " is already used on line " + std::to_string(duplicate->line);
    errors.add(name_location, key, node.name.value + complaint);
  }
  config.nodes.push_back(std::move(node));
}

void check_zones(Diagnostics& errors, Diagnostics& warnings, Location location,
                 const Config& config) {
  std::vector<std::string> zones;
  for (const NodeConfig& node : config.nodes) zones.push_back(node.zone);
  if (std::ranges::all_of(zones, &std::string::empty)) return;
  const auto options = protocol::option_value(config.galera.settings, protocol::kProviderOptions);
  if (contains(options.value_or(""), "gmcast.segment"))
    errors.add(location, "nodes", "zones set gmcast.segment; remove it from galera.settings");

  if (const auto node = std::ranges::find(config.nodes, "", &NodeConfig::zone);
      node != config.nodes.end()) {
    errors.add({.line = node->line, .column = 1}, "nodes",
               node->name.value + " has no zone; give one to every node, or to none");
  } else if (const auto zone = find_dominant_zone(zones)) {
    warnings.add(location, "nodes",
                 "losing the zone " + *zone + " would stop the cluster: it has " +
                     std::to_string(std::ranges::count(zones, *zone)) + " of " +
                     std::to_string(zones.size()) + " votes. Each zone must have fewer than half");
  } else if (config.max_servers == 1) {
    warnings.add(location, "nodes",
                 "with consul.servers: 1, losing one zone would stop Consul and the swarm");
  }
}

/// The data nodes must outnumber the arbitrators, or a quorum could exist without any data.
void check_roles(Diagnostics& errors, Location location, const Config& config) {
  const auto arbitrators =
      std::ranges::count(config.nodes, NodeRole::Arbitrator, &NodeConfig::role);
  if (arbitrators > 1) {
    errors.add(location, "nodes", "only one node can have `role: arbitrator`");
  } else if (arbitrators == 1 && config.nodes.size() < 3) {
    errors.add(location, "nodes", "an arbitrator needs at least two data nodes");
  }
}

}  // namespace

void read_zone(Section& section, std::string& zone) {
  section.read_string("zone", zone);
  if (zone.empty() || is_host_name(zone)) return;
  section.add_error(
      *section.find("zone"), "zone",
      "\"" + zone + "\" is not a valid name (lower-case letters, digits and hyphens)");
}

void read_nodes(Diagnostics& errors, const Tree* nodes, const ProviderSchema& provider,
                Config& config) {
  if (nodes == nullptr) {
    errors.add(Location{}, "nodes", "missing; list the nodes, as in `nodes: [sw1, sw2, sw3]`");
    return;
  }
  if (nodes->kind != Kind::List || nodes->items.empty()) {
    errors.add(nodes->location, "nodes", "expected a list of nodes, such as [sw1, sw2, sw3]");
    return;
  }
  if (nodes->items.size() > kMaxNodes) {
    errors.add(nodes->location, "nodes",
               std::to_string(nodes->items.size()) + " nodes are too many; the maximum is " +
                   std::to_string(kMaxNodes));
    return;
  }
  for (std::size_t i = 0; i < nodes->items.size(); ++i) {
    read_node(errors, nodes->items[i], i, provider, config);
  }
}

void check_nodes(Diagnostics& errors, Diagnostics& warnings, const Tree* nodes,
                 const Config& config) {
  const std::size_t count = config.nodes.size();
  if (nodes == nullptr || count == 0) return;
  check_roles(errors, nodes->location, config);
  check_zones(errors, warnings, nodes->location, config);
  const std::string node_count = std::to_string(count) + " nodes";
  if (count == 1) {
    warnings.add(nodes->location, "nodes",
                 "a single node has no redundancy; use three nodes to tolerate a failure");
  } else if (count == 2) {
    warnings.add(nodes->location, "nodes",
                 "if one of two nodes fails, the other loses quorum; use three nodes");
  } else if (count % 2 == 0) {
    warnings.add(nodes->location, "nodes",
                 node_count + " tolerate no more failures than " + std::to_string(count - 1) +
                     "; use an odd number");
  }
}

}  // namespace skep::coordinator::config
