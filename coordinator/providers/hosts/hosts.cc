#include "coordinator/providers/hosts/hosts.h"

#include "common/ipv4.h"
#include "coordinator/providers/ssh_keys.h"
#include "coordinator/ssh/ssh_installer.h"

namespace skep::coordinator {
namespace {

Machine to_machine(const NodeConfig& node, const Config& config) {
  return {.node = node.name,
          .kind = kHostKind,
          .running = true,
          .ssh_address = node.address,
          .ssh_port = node.port,
          .ssh_user = node.user,
          .ssh_key = node.key,
          .host_key = find_host_key(config.host_keys, node.address, node.port),
          .private_address = node.private_address,
          .id = node.address + ":" + std::to_string(node.port),
          .jump_host = config.jump_host};
}

}  // namespace

Result<ProviderEnvironment> HostsProvider::prepare() {
  return ProviderEnvironment{.private_subnet = config_.private_subnet};
}

Result<std::string> HostsProvider::approve(const NodeConfig& node, const PriceLimit& /*limit*/) {
  if (!parse_ipv4(node.address)) return std::string();
  auto reached = install::check_route(state_directory_, to_machine(node, config_));
  if (!reached) return std::move(reached).error().within("the spare does not answer");
  return std::string();
}

Result<Machine> HostsProvider::order(const NodeConfig& node, const std::string& /*approval*/) {
  if (node.address.empty()) {
    return Error{Code::NotFound, node.name.value + " has no address in " + config_.path};
  }
  return to_machine(node, config_);
}

Result<std::vector<Machine>> HostsProvider::describe(std::span<const NodeConfig> nodes) {
  std::vector<Machine> result;
  for (const NodeConfig& node : nodes) result.push_back(to_machine(node, config_));
  return result;
}

Result<void> HostsProvider::destroy(const NodeId& node, const std::string& /*machine_id*/) {
  return forget_host_key(state_directory_, node);
}

Result<Inventory> HostsProvider::discover() {
  return Inventory{.machines = *describe(config_.nodes)};
}

}  // namespace skep::coordinator
