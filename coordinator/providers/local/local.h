// The provider that runs machines on this computer, for trying and testing Skep. See README.md.

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "coordinator/config/config.h"
#include "coordinator/providers/local/driver.h"
#include "coordinator/providers/machine_control.h"
#include "coordinator/providers/provider.h"

namespace skep::coordinator {

class LocalProvider : public Provider, public MachineControl {
 public:
  struct Options {
    std::string state_directory;  // The absolute path of .skep.
    std::string cache_directory;  // Normally local_cache_directory().
    std::string program;          // The skep executable. If empty, the running one is used.
  };

  /// `config` must outlive the provider. If `cluster` is empty, the recorded cluster ID is used;
  /// only the first prepare() needs it.
  LocalProvider(const Config& config, ClusterId cluster, Options options);

  /// Fails with Code::NotFound if the images have not been built. Fails with Code::Refused without
  /// root, if the subnet is in use, or if existing machines have another cluster ID or kind.
  Result<ProviderEnvironment> prepare() override;
  Result<Machine> order(const NodeConfig& wanted, const std::string& approval) override;
  Result<std::vector<Machine>> describe(std::span<const NodeConfig> nodes) override;
  /// A machine's ID is its host key. Its address stays reserved for a new machine of that name.
  Result<void> destroy(const NodeId& node, const std::string& machine_id) override;
  /// Unsynced writes survive in this computer's page cache.
  Result<void> power_off(const NodeId& node) override;
  Result<Inventory> discover() override;
  Result<std::vector<Prerequisite>> check() override;
  MachineControl* machine_control() override { return this; }

  Result<std::vector<Machine>> list() override;
  ProviderEnvironment saved_environment() const override;
  Result<BackupServer> backup_server() override;
  /// Fails with Code::Invalid for virtual machines.
  Result<void> link_to(const std::string& subnet) override;
  Result<void> console(const NodeId& node) override;
  Result<void> destroy_all() override;

 private:
  Result<local::EnvironmentRecord> existing_environment() const;
  Result<local::EnvironmentRecord> new_environment() const;
  Result<local::EnvironmentRecord> environment_with(const NodeConfig& node) const;
  Result<void> set_up_network(local::EnvironmentRecord& environment) const;
  Result<void> remove(const local::EnvironmentRecord& environment, const NodeId& node) const;
  Machine to_machine(const local::EnvironmentRecord& environment,
                     const local::MachineRecord& record) const;
  std::unique_ptr<local::MachineDriver> make_driver(
      const local::EnvironmentRecord& environment) const;
  local::DriverContext driver_context(const local::EnvironmentRecord& environment) const;

  const Config& config_;
  const LocalConfig settings_;
  const ClusterId cluster_;
  const Options options_;
  const local::StatePaths paths_;
};

/// Returns $XDG_CACHE_HOME/skep, or ~/.cache/skep if that variable is not set.
std::string local_cache_directory();

}  // namespace skep::coordinator
