#include "coordinator/providers/hosts/hosts.h"

#include <algorithm>

namespace skep::coordinator {
namespace {

Machine to_machine(const NodeConfig& node) {
  return {.node = node.name,
          .kind = kHostKind,
          .running = true,
          .ssh_address = node.address,
          .ssh_port = node.port,
          .ssh_user = node.user,
          .ssh_key = node.key,
          .private_address = node.private_address};
}

}  // namespace

Result<ProviderEnvironment> HostsProvider::prepare() {
  return ProviderEnvironment{.private_subnet = config_.private_subnet};
}

Result<Machine> HostsProvider::order(const NodeId& node) {
  const auto found = std::ranges::find(config_.nodes, node, &NodeConfig::name);
  if (found == config_.nodes.end()) {
    return Error{Code::NotFound, node.value + " is not listed in " + config_.path};
  }
  return to_machine(*found);
}

Result<std::vector<Machine>> HostsProvider::describe() {
  std::vector<Machine> result;
  for (const NodeConfig& node : config_.nodes) result.push_back(to_machine(node));
  return result;
}

}  // namespace skep::coordinator
