// Reads the `nodes` list and checks the nodes against each other.

#include <algorithm>
#include <map>

#include "coordinator/config/host_name.h"
#include "coordinator/config/limits.h"
#include "coordinator/config/readers.h"

namespace skep::coordinator::config {
namespace {

using Kind = Tree::Kind;

std::string node_key(std::size_t index) {
  return "nodes[" + std::to_string(index) + "]";
}

void check_name(Diagnostics& errors, Location location, const std::string& key,
                const std::string& name) {
  if (is_host_name(name)) return;
  const std::string suggestion = suggest_host_name(name);
  errors.add(location, key,
             "\"" + name + "\" is not a valid host name (lower-case letters, digits and hyphens)" +
                 (suggestion.empty() ? "" : "; try " + suggestion));
}

void check_address(Diagnostics& errors, const Tree* value, const std::string& key,
                   const std::string& text) {
  if (value == nullptr || text.empty() || parse_ipv4(text)) return;
  errors.add(value->location, key, "\"" + text + "\" is not an IPv4 address such as 10.0.8.11");
}

/// Reads the addresses and SSH settings of an existing machine.
void read_host(Section& section, NodeConfig& node) {
  const Tree* address = section.find("address");
  if (address != nullptr &&
      section.read_scalar(*address, section.full_key("address"), node.address)) {
    // DNS names are allowed, but nothing that ssh could take for an option.
    const bool valid = !node.address.starts_with('-') &&
                       node.address.find_first_of(" @/'\"\\") == std::string::npos;
    if (!valid)
      section.add_error(*address, "address",
                        "\"" + node.address + "\" is not a valid IP address or DNS name");
  }
  const Tree* private_address = section.find("private_address");
  if (private_address != nullptr &&
      section.read_scalar(*private_address, section.full_key("private_address"),
                          node.private_address)) {
    check_address(section.errors(), private_address, section.full_key("private_address"),
                  node.private_address);
  }
  const Tree* user = section.find("user");
  if (user != nullptr && section.read_scalar(*user, section.full_key("user"), node.user)) {
    const bool valid = !node.user.empty() && !node.user.starts_with('-') &&
                       node.user.find_first_of(" @/'\"\\:") == std::string::npos;
    if (!valid) section.add_error(*user, "user", "\"" + node.user + "\" is not a valid user name");
  }
  section.read_number("port", 1, 65535,
                      [&](std::uint64_t n) { node.port = static_cast<std::uint16_t>(n); });
  section.read_string("key", node.key);
}

/// A provider that creates machines also chooses their addresses and SSH settings.
void reject_ssh_settings(Section& section, ProviderKind provider) {
  for (const char* key : {"address", "private_address", "user", "port", "key"}) {
    const Tree* value = section.find(key);
    if (value == nullptr) continue;
    section.add_error(
        *value, key,
        std::string("not allowed with the ") + to_string(provider) +
            " provider; remove it, or set `provider: hosts` to use existing machines");
  }
}

void read_node(Diagnostics& errors, const Tree& tree, std::size_t index, Config& config) {
  NodeConfig node;
  node.line = tree.location.line;
  node.guest = config.softlayer.shape;
  std::string key = node_key(index);
  Location name_location = tree.location;
  if (tree.kind == Kind::Scalar) {
    node.name = NodeId(tree.text);
    if (config.provider == ProviderKind::Hosts) {
      errors.add(tree.location, key,
                 "the hosts provider needs an address, as in {name: " + tree.text +
                     ", address: 10.0.8.11}");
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
    if (config.provider == ProviderKind::Hosts) {
      read_host(section, node);
      if (node.address.empty() && tree.kind == Kind::Map) {
        errors.add(tree.location, section.full_key("address"),
                   "missing; set the IP address or DNS name that SSH connects to");
      }
    } else {
      reject_ssh_settings(section, config.provider);
      if (config.provider == ProviderKind::SoftLayer) read_guest(section, node.guest);
    }
    const Tree* disk = section.find("disk");
    if (disk != nullptr && section.read_scalar(*disk, section.full_key("disk"), node.disk) &&
        (!node.disk.starts_with("/dev/") || node.disk.find("..") != std::string::npos)) {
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
    errors.add(name_location, key,
               node.name.value + " is already used on line " + std::to_string(duplicate->line));
  }
  config.nodes.push_back(std::move(node));
}

/// Rejects two nodes with the same SSH endpoint: both would configure one machine at once.
void check_ssh_endpoints(Diagnostics& errors, const Config& config) {
  std::map<std::string, int> lines;
  for (const NodeConfig& node : config.nodes) {
    if (node.address.empty()) continue;
    const std::string endpoint = node.address + ":" + std::to_string(node.port);
    const auto [first, inserted] = lines.emplace(endpoint, node.line);
    if (inserted) continue;
    errors.add(Location{.line = node.line, .column = 1}, "nodes." + node.name.value + ".address",
               endpoint + " is already used on line " + std::to_string(first->second));
  }
}

}  // namespace

void read_nodes(Diagnostics& errors, const Tree* nodes, Config& config) {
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
    read_node(errors, nodes->items[i], i, config);
  }
}

void check_nodes(Diagnostics& errors, Diagnostics& warnings, const Tree* nodes,
                 const Config& config, const Subnets& subnets) {
  const std::size_t count = config.nodes.size();
  if (nodes == nullptr || count == 0) return;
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
  if (config.provider != ProviderKind::Hosts) return;
  check_ssh_endpoints(errors, config);
  std::map<std::string, int> lines;
  for (const NodeConfig& node : config.nodes) {
    const Location location{.line = node.line, .column = 1};
    const std::string key = "nodes." + node.name.value + ".private_address";
    if (node.private_address.empty()) {
      // The SSH address doubles as the private address if it is in the private network.
      const auto ssh_address = parse_ipv4(node.address);
      if (!ssh_address || !subnets.private_network ||
          !subnets.private_network->subnet.contains(*ssh_address)) {
        errors.add(location, key,
                   "missing; it is required unless `address` is an IP address in network.private");
        continue;
      }
    }
    const std::string& peer = node.private_address.empty() ? node.address : node.private_address;
    const auto [first, inserted] = lines.emplace(peer, node.line);
    if (!inserted) {
      errors.add(location, key, peer + " is already used on line " + std::to_string(first->second));
    }
    if (node.private_address.empty()) continue;
    const auto address = parse_ipv4(node.private_address);
    if (address && subnets.private_network && !subnets.private_network->subnet.contains(*address)) {
      errors.add(location, key,
                 node.private_address + " is outside network.private (" +
                     to_string(subnets.private_network->subnet) + ")");
    }
  }
}

}  // namespace skep::coordinator::config
