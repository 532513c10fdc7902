// Runs a coordinator inside this process, with its real dependencies.

#pragma once

#include <string>

#include "common/result.h"
#include "coordinator/api/control/coordinator_lock.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/runtime/coordinator.h"

namespace skep::coordinator {

/// Returns the version ("VERSION+BUILD_ID") that the bundled agent reports, or an empty
/// string if there is no bundle.
std::string agent_version();

/// The file in the state directory with the timeline of the last bring-up, for the console.
inline constexpr const char* kTimelineFile = "/timeline.json";

/// Runs a coordinator with the configured provider and the SSH installer, and returns the final
/// status. The caller must hold the coordinator lock.
Result<View> run_coordinator(const ClusterContext& context, Ledger& ledger, const Request& request,
                             const RunHooks& hooks);

/// Runs `request` in this process, which must hold `lock`, and publishes its status there. Commands
/// and the service both use this, so a request has the same effect in either.
///
/// Nodes get the settings of the current skep.yaml only if Request::applies_edits().
/// Fails with Reason::OperationAborted if `skep operation abort` takes over.
Result<View> execute_request(const ClusterContext& context, CoordinatorLock& lock, Ledger& ledger,
                             const Request& request, const RunHooks& hooks);

/// Returns whether execute_request() needs the context of the current skep.yaml for anything.
bool reads_current_config(const Request& request);

/// Returns whether the request takes machine settings from the current skep.yaml.
bool replaces_machines(const Request& request);

/// Returns whether skep.yaml has to become the applied configuration (applied_config.h), given the
/// latest status of a run. A request that is refused at its start applies nothing.
///
/// Recovered members run with the current skep.yaml. If the service kept using the previous one, it
/// would restart them all to revert their settings.
bool applies_config(const Request& request, const View& view);

/// Stores the timeline for the console, if `last` is the status of a run that brought nodes up.
void save_bring_up(const std::string& directory, const View& last);

/// Returns the member that stopped last and its final transaction ("sw3 at UUID:10482"), or "".
std::string describe_last_stopped(const Ledger& ledger);

}  // namespace skep::coordinator
