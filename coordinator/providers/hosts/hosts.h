// The provider for existing machines that are listed in skep.yaml. It creates nothing.

#pragma once

#include "coordinator/config/config.h"
#include "coordinator/providers/provider.h"

namespace skep::coordinator {

class HostsProvider : public Provider {
 public:
  HostsProvider(const Config& config, std::string state_directory)
      : config_(config), state_directory_(std::move(state_directory)) {}

  /// Returns no address to listen on: hosts may be unable to reach the coordinator, so their agents
  /// connect through an SSH tunnel (ssh/relay.h).
  Result<ProviderEnvironment> prepare() override;
  /// Succeeds if the host accepts a connection to its SSH port, or has only a DNS name.
  Result<std::string> approve(const NodeConfig& node, const PriceLimit& limit) override;
  /// Returns the configured machine. Fails with Code::NotFound if the node has no address.
  Result<Machine> order(const NodeConfig& node, const std::string& approval) override;
  /// Reports every machine as running. Only an SSH connection can show otherwise.
  Result<std::vector<Machine>> describe(std::span<const NodeConfig> nodes) override;
  /// Only forgets the host key. The host itself is left to the operator.
  Result<void> destroy(const NodeId& node, const std::string& machine_id) override;
  Result<Inventory> discover() override;

 private:
  const Config& config_;
  const std::string state_directory_;
};

}  // namespace skep::coordinator
