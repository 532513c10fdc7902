// Runs skep-backup, the program that does all work with the backup repository. It runs on a node
// over SSH, or on this computer from the agent bundle. See agent/backup/README.md for its commands.

#pragma once

#include <atomic>
#include <functional>
#include <string>
#include <vector>

#include "common/json.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/model/nodes/machine.h"
#include "protocol/backup/settings.h"

namespace skep::coordinator {

struct BackupCall {
  std::vector<std::string> arguments;  // The command and its arguments, such as {"list"}.
  std::string input{};                 // For stdin.
  /// A search may have to download the whole archive. The program fails by itself if the repository
  /// is away.
  Duration timeout = std::chrono::hours(12);
  std::function<void(const Json&)> on_document{};  // Called for each line of output.
  const std::atomic<bool>* cancel = nullptr;       // Setting this has the effect of a timeout.
};

/// Runs `call` with the settings that the node has, and returns the last document that it printed.
/// Fails with the program's own error, or an error of SSH.
Result<Json> run_backup_on_node(const ClusterContext& context, const Machine& machine,
                                const BackupCall& call);

/// Runs a call that only reads, with the settings of the current skep.yaml. It needs neither a
/// machine nor the state directory. Fails with Reason::NoBackups or
/// BackupInputUnavailable, or with the program's own error.
Result<Json> run_backup_here(const ClusterContext& context, const BackupCall& call);

/// Runs a call with `settings`, to which it adds what depends on this computer. If the service owns
/// `settings.paths.spool`, the program runs as its user.
Result<Json> run_backup_here(const ClusterContext& context, protocol::BackupSettings settings,
                             const BackupCall& call);

}  // namespace skep::coordinator
