// Runs a request that changes the cluster. If the service (`skep serve`) is running, it does the
// work. Otherwise this process does, while holding the coordinator lock, a file lock that allows
// only one coordinator for a state directory.

#pragma once

#include <functional>
#include <optional>
#include <string>
#include <variant>

#include "common/result.h"
#include "coordinator/api/control/change_lock.h"
#include "coordinator/api/control/command_file.h"
#include "coordinator/api/control/coordinator_lock.h"
#include "coordinator/cli/invocation.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/embedded/embedded_coordinator.h"
#include "coordinator/runtime/coordinator.h"

namespace skep::coordinator {

/// Takes the coordinator lock. If another process has it, fails with Reason::ClusterLocked.
Result<CoordinatorLock> acquire_lock(const Invocation& invocation, const ClusterContext& context);

/// Like acquire_lock(), and discards the request that a stopped service left unfinished.
Result<CoordinatorLock> acquire_lock_for_change(const Invocation& invocation,
                                                const ClusterContext& context);

struct ChangeResult {
  View view;                 // The cluster's status when the request ended.
  bool via_service = false;  // Whether the service ran the request.
  std::string last_stopped;  // The Galera member that stopped last, from describe_last_stopped().
};

/// Runs `request`, with progress on stderr. If it starts and then fails, the view has the error.
Result<ChangeResult> run_change(const Invocation& invocation, const ClusterContext& context,
                                const Request& request);

/// The operation of a command that does the work itself. Not thread-safe.
class CommandOperation {
 public:
  /// Shows `activity` in `skep status`. Fails with Reason::OperationAborted once the operation was
  /// aborted or dropped, and the work must stop. It is cheap, so call it as often as you can.
  Result<void> report(const std::string& activity);

 private:
  friend Result<void> run_as_operation(const Invocation&, const ClusterContext&, CommandParams,
                                       const std::function<Result<void>(CommandOperation&)>&);
  CommandOperation(CommandFile& file, const Ledger& ledger, std::string token)
      : file_(file), ledger_(ledger), token_(std::move(token)) {}

  CommandFile& file_;
  const Ledger& ledger_;
  std::string token_;
  std::optional<Tick> reported_at_;
  Result<void> verdict_;
};

/// Calls `work` as an operation (coordinator/operations/README.md), and returns its result. Fails
/// with Reason::OperationInProgress or ClusterLocked if another change is under way. `params` needs
/// only its title and `frees_space`. The coordinator lock is free meanwhile.
Result<void> run_as_operation(const Invocation& invocation, const ClusterContext& context,
                              CommandParams params,
                              const std::function<Result<void>(CommandOperation&)>& work);

/// Returns the exit status for a final view. An interrupt or error in it overrides `succeeded`.
int exit_status(const View& view, bool succeeded);

/// Prints the result of `up` or `resume` and returns the exit status.
int print_up_result(const Invocation& invocation, const ChangeResult& changed);

}  // namespace skep::coordinator
