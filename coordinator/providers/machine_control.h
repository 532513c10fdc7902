// What `skep local` needs from a provider whose machines run on this computer.

#pragma once

#include <string>
#include <vector>

#include "common/result.h"
#include "common/secret.h"
#include "coordinator/model/nodes/machine.h"

namespace skep::coordinator {

/// The REST server behind ProviderEnvironment::backup_repository.
struct BackupServer {
  std::string user;
  Secret password;
};

/// Returns the restic repository that the server serves. It is beside the state directory, and
/// outlives the machines.
inline std::string backup_directory(const std::string& state_directory) {
  return state_directory.substr(0, state_directory.rfind('/') + 1) + "backups";
}

class MachineControl {
 public:
  virtual ~MachineControl() = default;

  /// Returns all machines, including those of nodes that are no longer in skep.yaml.
  virtual Result<std::vector<Machine>> list() = 0;

  /// Returns the saved environment, or empty values if there are none yet.
  virtual ProviderEnvironment saved_environment() const = 0;

  /// Generates the password on first use. The server need not be running.
  virtual Result<BackupServer> backup_server() = 0;

  /// Lets the machines reach those of the cluster on this computer that has `subnet`, which need
  /// not exist yet. That cluster must do the same. The link lasts until destroy_all(). Idempotent.
  virtual Result<void> link_to(const std::string& subnet) = 0;

  /// Attaches the terminal to the machine until the user detaches. May replace this process.
  virtual Result<void> console(const NodeId& node) = 0;

  /// Deletes the cluster's machines, disks, network, keys and services, but neither its backups nor
  /// the image cache. An interrupted call can be repeated.
  virtual Result<void> destroy_all() = 0;
};

}  // namespace skep::coordinator
