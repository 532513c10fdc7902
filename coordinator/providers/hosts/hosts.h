// The provider for existing machines that are listed in skep.yaml. It creates nothing.

#pragma once

#include "coordinator/config/config.h"
#include "coordinator/providers/provider.h"

namespace skep::coordinator {

class HostsProvider : public Provider {
 public:
  explicit HostsProvider(const Config& config) : config_(config) {}

  /// Returns no address to listen on: hosts may be unable to reach the coordinator, so their agents
  /// connect through an SSH tunnel (ssh/relay.h).
  Result<ProviderEnvironment> prepare() override;
  /// Returns the configured machine. Fails with Code::NotFound if the node is not in skep.yaml.
  Result<Machine> order(const NodeId& node) override;
  /// Reports every machine as running. Only an SSH connection can show otherwise.
  Result<std::vector<Machine>> describe() override;

 private:
  const Config& config_;
};

}  // namespace skep::coordinator
