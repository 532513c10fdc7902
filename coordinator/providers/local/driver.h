// The interface that container and VM machines implement, and helpers for both.

#pragma once

#include <memory>
#include <optional>
#include <string>

#include "common/ids.h"
#include "common/result.h"
#include "coordinator/providers/local/config.h"
#include "coordinator/providers/local/first_boot.h"
#include "coordinator/providers/local/record.h"

namespace skep::coordinator::local {

/// The settings shared by all machines of a cluster.
struct DriverContext {
  StatePaths paths;
  std::string cache;    // The directory that packaging/images/build fills.
  std::string program;  // The skep executable, for its background commands.
  LocalConfig config;
  EnvironmentRecord environment;
  bool append_only_backups = false;
};

/// All methods are idempotent. The caller holds the node's lock while it changes a machine.
class MachineDriver {
 public:
  virtual ~MachineDriver() = default;

  /// Creates the machine's files. The caller saves the returned record.
  virtual Result<MachineRecord> create(const NodeId& node) = 0;

  /// Starts the machine without waiting for it to boot. Returns the updated record.
  virtual Result<MachineRecord> start(MachineRecord machine) = 0;

  /// Gives a running machine its routes to the linked clusters (links.h). start() does so too.
  virtual Result<void> update_routes(const MachineRecord& /*machine*/) { return {}; }

  /// Kills the machine without a shutdown and releases its resources on the host.
  virtual Result<void> power_off(const NodeId& node) = 0;

  /// Returns the PID of the machine's supervisor or QEMU, or nullopt if the machine is off.
  virtual std::optional<int> main_process(const NodeId& node) const = 0;

  /// Attaches the terminal to the machine. Without a terminal, prints the console log.
  virtual Result<void> console(const NodeId& node) = 0;
};

std::unique_ptr<MachineDriver> make_container_driver(const DriverContext& context);
std::unique_ptr<MachineDriver> make_vm_driver(const DriverContext& context);

/// Returns the last byte of the node's address. The node must be in the environment record.
std::uint32_t host_number(const DriverContext& context, const NodeId& node);

/// Returns the identity for a new machine, generating its SSH host key if necessary.
Result<MachineIdentity> make_identity(const DriverContext& context, const NodeId& node);

/// Returns the address at which machines reach the host: the subnet's first, or 10.0.2.2 for VMs.
std::string host_address_for_machines(const EnvironmentRecord& environment);
/// Returns the URL at which machines reach the package server.
std::string mirror_url(const EnvironmentRecord& environment);

}  // namespace skep::coordinator::local
