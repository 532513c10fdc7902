// The provider that runs machines on this computer, for trying and testing Skep. See README.md.

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "coordinator/config/config.h"
#include "coordinator/providers/local/driver.h"
#include "coordinator/providers/provider.h"

namespace skep::coordinator {

/// One line of `skep local list`.
struct LocalMachine {
  NodeId node;
  std::string kind;  // "container" or "vm".
  bool running = false;
  std::string address;  // The private address.
  std::string ssh;      // Such as "10.77.3.11:22" or "127.0.0.1:21011".
  int process = 0;      // The PID of the supervisor or QEMU, or 0 if the machine is off.
};

class LocalProvider : public Provider {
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
  Result<Machine> order(const NodeId& node) override;
  Result<std::vector<Machine>> describe() override;

  Result<std::vector<LocalMachine>> list();

  /// Kills the machine without a shutdown. Unsynced writes survive in the host's page cache.
  Result<void> power_off(const NodeId& node);

  /// Starts an existing machine, and restores the network and services after a reboot of the host.
  Result<Machine> start(const NodeId& node);

  /// Attaches the terminal to the machine until the user detaches. May replace this process.
  Result<void> console(const NodeId& node);

  /// Deletes the machine with its disk and keys. Idempotent. The node keeps its address, and
  /// order() creates a new machine for it.
  Result<void> destroy(const NodeId& node);

  /// Deletes the cluster's machines, disks, network, keys and services, but not the image cache. An
  /// interrupted call can be repeated.
  Result<void> destroy_all();

 private:
  Result<local::EnvironmentRecord> existing_environment() const;
  Result<local::EnvironmentRecord> new_environment() const;
  Result<void> assign_host_numbers(local::EnvironmentRecord& environment) const;
  Result<void> set_up_network(local::EnvironmentRecord& environment) const;
  Result<void> remove(const local::EnvironmentRecord& environment, const NodeId& node) const;
  Result<Machine> ensure_running(const local::EnvironmentRecord& environment, const NodeId& node,
                                 bool may_create);
  Machine to_machine(const local::EnvironmentRecord& environment,
                     const local::MachineRecord& record) const;
  std::unique_ptr<local::MachineDriver> make_driver(
      const local::EnvironmentRecord& environment) const;
  local::DriverContext driver_context(const local::EnvironmentRecord& environment) const;

  const Config& config_;
  const ClusterId cluster_;
  const Options options_;
  const local::StatePaths paths_;
};

/// Returns $XDG_CACHE_HOME/skep, or ~/.cache/skep if that variable is not set.
std::string local_cache_directory();

}  // namespace skep::coordinator
