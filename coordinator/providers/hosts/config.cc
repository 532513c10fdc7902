#include "coordinator/providers/hosts/config.h"

#include <map>

namespace skep::coordinator::config {
namespace {

void check_address(Diagnostics& errors, const Tree* value, const std::string& key,
                   const std::string& text) {
  if (value == nullptr || text.empty() || parse_ipv4(text)) return;
  errors.add(value->location, key, "\"" + text + "\" is not an IPv4 address such as 10.0.8.11");
}

/// The nodes of `hosts_from` all have the same line.
std::string already_used(const NodeConfig& first, const NodeConfig& second) {
  return first.line == second.line ? " is already used by " + first.name.value
                                   : " is already used on line " + std::to_string(first.line);
}

/// Rejects two nodes with the same SSH endpoint: both would configure one machine at once.
void check_ssh_endpoints(Diagnostics& errors, const Config& config) {
  std::map<std::string, const NodeConfig*> users;
  for (const NodeConfig& node : config.nodes) {
    if (node.address.empty()) continue;
    const std::string endpoint = node.address + ":" + std::to_string(node.port);
    const auto [first, inserted] = users.emplace(endpoint, &node);
    if (inserted) continue;
    errors.add(Location{.line = node.line, .column = 1}, "nodes." + node.name.value + ".address",
               endpoint + already_used(*first->second, node));
  }
}

}  // namespace

void read_host(Section& section, NodeConfig& node) {
  const Tree* address = section.find("address");
  if (address != nullptr &&
      section.read_scalar(*address, section.full_key("address"), node.address)) {
    if (!is_ssh_address(node.address))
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
}

void read_hosts_from(Section& top, Config& config) {
  const Tree* tree = top.find("hosts_from");
  if (tree == nullptr) return;
  HostsFrom source{.location = {.line = tree->location.line, .column = 1}};
  Section section = top.section("hosts_from");
  section.read_declared(hosts_from_settings(source));
  section.report_unknown_keys();
  if (source.command.empty() == source.file.empty()) {
    top.add_error(*tree, "hosts_from",
                  "set either `command` or `file`, as in {command: [tofu, output, -json]}");
  }
  config.provider_settings = std::move(source);
}

void check_hosts(Diagnostics& errors, const Config& config, const Subnets& subnets) {
  check_ssh_endpoints(errors, config);
  std::map<std::string, const NodeConfig*> users;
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
    const auto [first, inserted] = users.emplace(peer, &node);
    if (!inserted) errors.add(location, key, peer + already_used(*first->second, node));
    if (node.private_address.empty()) continue;
    const auto address = parse_ipv4(node.private_address);
    if (address && subnets.private_network && !subnets.private_network->subnet.contains(*address)) {
      errors.add(location, key,
                 node.private_address + " is outside network.private (" +
                     to_string(subnets.private_network->subnet) + ")");
    }
  }
  if (!subnets.private_network) {
    errors.add(Location{}, "network.private",
               "missing; set the subnet in which the hosts reach each other, such as 10.0.8.0/24");
  }
}

}  // namespace skep::coordinator::config
