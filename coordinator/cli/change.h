// Runs an operation that changes the cluster. If the service (`skep serve`) is running, it does the
// work. Otherwise this process does, while holding the coordinator lock, a file lock that allows
// only one coordinator for a state directory.
//
// Where a result can hold an int, that is the exit status after an error has been printed.

#pragma once

#include <optional>
#include <string>
#include <variant>

#include "common/result.h"
#include "coordinator/api/control/change_lock.h"
#include "coordinator/api/control/coordinator_lock.h"
#include "coordinator/cli/cluster_context.h"
#include "coordinator/runtime/coordinator.h"

namespace skep::coordinator {

/// Takes the coordinator lock. If another process has it, names that process and gives
/// Exit::Locked.
std::variant<CoordinatorLock, int> acquire_lock(const Invocation& invocation,
                                                const ClusterContext& context);

/// Discards the operation that a stopped service left unfinished. Otherwise the service could
/// resume it days later and undo the changes made in the meantime.
std::optional<int> discard_pending_request(const Invocation& invocation,
                                             const ClusterContext& context);

/// Calls acquire_lock(), then discard_pending_request().
std::variant<CoordinatorLock, int> acquire_lock_for_change(const Invocation& invocation,
                                                           const ClusterContext& context);

struct ChangeResult {
  View view;                 // The cluster's status when the operation ended.
  bool via_service = false;  // Whether the service ran the operation.
  std::string last_stopped;  // The Galera member that stopped last, from describe_last_stopped().
};

/// Runs `request`, with progress on stderr. If it starts and then fails, the view has the error.
std::variant<ChangeResult, int> run_change(const Invocation& invocation,
                                           const ClusterContext& context, const Request& request);

/// Saves skep.yaml as the configuration that the service uses (applied_config.h) once a recovery
/// has started. Call this with every status update of the operation.
///
/// Recovered members run with the current skep.yaml. If the service kept using the previous one, it
/// would restart them all to revert their settings.
Result<void> save_config_if_recovering(const ClusterContext& context, const View& view);

/// Returns the member that stopped last and its final transaction ("sw3 at UUID:10482"), or "".
std::string describe_last_stopped(const Ledger& ledger);

/// Returns the exit status for a final view. An interrupt or error in it overrides `succeeded`.
int exit_status(const View& view, bool succeeded);

/// Prints the result of `up` or `resume` and returns the exit status.
int print_up_result(const Invocation& invocation, const ChangeResult& changed);

}  // namespace skep::coordinator
