// Change: what `up` and `down` share: through the service where one runs, else the lock, the seat
// and the coordinator of our own; and what is shown meanwhile.

#pragma once

#include <optional>
#include <string>
#include <variant>

#include "common/result.h"
#include "coordinator/api/control/coordinator_lock.h"
#include "coordinator/api/control/change_lock.h"
#include "coordinator/cli/cluster_context.h"
#include "coordinator/runtime/coordinator.h"

namespace skep::coordinator {

/// The seat, or the exit status after who holds the cluster has been told.
std::variant<CoordinatorLock, int> acquire_lock(const Invocation& invocation, const ClusterContext& context);
/// What the service had begun when it was stopped, and would go on with days later, over what was
/// changed by hand meanwhile.  The exit status where that is not possible.
std::optional<int> discard_pending_operation(const Invocation& invocation, const ClusterContext& context);
/// Both, for a command that changes the cluster by itself.
std::variant<CoordinatorLock, int> acquire_lock_for_change(const Invocation& invocation,
                                            const ClusterContext& context);

struct ChangeResult {
  View view;
  bool via_service = false;  // a service made it
  std::string last_stopped;     // which member was stopped last, and where it stood; for `down`
};

/// With progress on stderr; or the exit status after it has been told why it came to nothing.
std::variant<ChangeResult, int> run_change(const Invocation& invocation, const ClusterContext& context,
                                  const Request& request);

/// Whom a recovery has brought back, if only one of them, runs by the YAML that it was given: a
/// watch by the one before would restart each member once more, back to that.  For each view: it is
/// written once, as soon as the recovery has begun.
Result<void> save_config_if_recovering(const ClusterContext& context, const View& view);

/// Which member was stopped last, and where it stood; empty: none was.
std::string describe_last_stopped(const Ledger& ledger);

/// The exit status that a view says.
int exit_status(const View& view, bool succeeded);

/// How an `up`, or a `resume`, ended, on stdout; its exit status.
int print_up_result(const Invocation& invocation, const ChangeResult& changed);

}  // namespace skep::coordinator
