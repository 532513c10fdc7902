// Machines: the small interface that both kinds of local machines stand behind.

#pragma once

#include <memory>
#include <optional>
#include <string>

#include "common/ids.h"
#include "common/result.h"
#include "coordinator/config/config.h"
#include "coordinator/providers/local/first_boot.h"
#include "coordinator/providers/local/record.h"

namespace skep::coordinator::local {

/// What every machine of a cluster is made with.
struct DriverContext {
  StatePaths paths;
  std::string cache;
  std::string program;  // that is called with `local-machine` and `local-depot`
  LocalConfig config;
  EnvironmentRecord environment;
};

/// The caller holds the node's lock.  All is idempotent.
class MachineDriver {
 public:
  virtual ~MachineDriver() = default;

  /// Its files; the record is the caller's to save, afterwards.
  virtual Result<MachineRecord> create(const NodeId& node) = 0;

  /// Comes back when it runs, not when it answers.  Gives the record as it is from now on.
  virtual Result<MachineRecord> start(MachineRecord machine) = 0;

  /// Pulls the plug: all of it ends at once, and what it held of the host is let go.
  virtual Result<void> power_off(const NodeId& node) = 0;

  /// The process that it hangs on; nothing while it is off.
  virtual std::optional<int> main_process(const NodeId& node) const = 0;

  /// Joins the terminal to its console; without a terminal, prints what the console has said.
  virtual Result<void> console(const NodeId& node) = 0;
};

std::unique_ptr<MachineDriver> make_container_driver(const DriverContext& context);
std::unique_ptr<MachineDriver> make_vm_driver(const DriverContext& context);

/// The last byte of its address.  The ground knows every node of the cluster.
std::uint32_t host_number(const DriverContext& context, const NodeId& node);

/// What both kinds are told at birth; makes the keys where they are not.
Result<MachineIdentity> make_identity(const DriverContext& context, const NodeId& node);

/// The key that everybody enters with, made once.
Result<void> ensure_ssh_key(const std::string& path, const std::string& comment);

/// Where the depot stands, as seen from a machine: "10.77.3.1", or "10.0.2.2".
std::string host_address_for_machines(const EnvironmentRecord& environment);
std::string apt_line(const EnvironmentRecord& environment);

}  // namespace skep::coordinator::local
