// LocalProvider: machines on this computer, to try Skep and to test it.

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
  std::string kind;  // "container", "vm"
  bool running = false;
  std::string address;  // private
  std::string ssh;      // "10.77.3.11:22", "127.0.0.1:21011"
  int process = 0;      // that it hangs on; 0 while it is off
};

class LocalProvider : public Provider {
 public:
  struct Options {
    std::string state_directory;    // absolute: `.skep` beside skep.yaml
    std::string cache_directory;    // what packaging/images/build made; see local_cache()
    std::string program;  // called with `local-machine` and `local-depot`; empty: this one
  };

  /// `cluster` may be empty for all but prepare(): then it is the one on record.
  LocalProvider(const Config& config, ClusterId cluster, Options options);

  /// Code::NotFound: the cache is not made.  Code::Refused: machines of another ledger stand here,
  /// or the kind or subnet asked for is not theirs.
  Result<ProviderEnvironment> prepare() override;
  Result<Machine> order(const NodeId& node) override;
  Result<std::vector<Machine>> describe() override;

  Result<std::vector<LocalMachine>> list();

  /// Pulls the plug of a machine: everything in it ends at once.  What it had written is kept,
  /// synced or not, since the host's memory keeps its power (README.md).
  Result<void> power_off(const NodeId& node);

  /// Presses the button, after a cut or a reboot of the host too.
  Result<Machine> start(const NodeId& node);

  /// Joins this terminal to the machine; comes back only with an error or when it is left.
  Result<void> console(const NodeId& node);

  /// This machine, its disk and its keys; the name keeps its address, and order() makes another.
  /// One that is gone already is well.
  Result<void> destroy(const NodeId& node);

  /// All machines, disks, networks, keys and services of this cluster; only the cache stays.
  /// Goes on where an earlier call ended.
  Result<void> destroy_all();

 private:
  Result<local::EnvironmentRecord> existing_environment() const;
  Result<local::EnvironmentRecord> new_environment() const;
  Result<void> assign_host_numbers(local::EnvironmentRecord& environment) const;
  Result<void> set_up_network(local::EnvironmentRecord& environment) const;
  Result<void> remove(const local::EnvironmentRecord& environment, const NodeId& node) const;
  Result<Machine> ensure_running(const local::EnvironmentRecord& environment, const NodeId& node, bool may_create);
  Machine to_machine(const local::EnvironmentRecord& environment, const local::MachineRecord& record) const;
  std::unique_ptr<local::MachineDriver> make_driver(const local::EnvironmentRecord& environment) const;
  local::DriverContext driver_context(const local::EnvironmentRecord& environment) const;

  const Config& config_;
  const ClusterId cluster_;
  const Options options_;
  const local::StatePaths paths_;
};

/// $XDG_CACHE_HOME/skep, else ~/.cache/skep.
std::string local_cache_directory();

}  // namespace skep::coordinator
