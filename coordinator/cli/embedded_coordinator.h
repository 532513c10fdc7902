// Runs a coordinator inside this process, with its real dependencies.

#pragma once

#include <string>

#include "common/result.h"
#include "coordinator/cli/cluster_context.h"
#include "coordinator/runtime/coordinator.h"

namespace skep::coordinator {

/// Returns the path of the archive that is unpacked to /opt/skep on each node. It is found relative
/// to this program, both in a build tree and in an installed package.
std::string bundle_path();

/// Returns the version ("VERSION+BUILD_ID") that an agent from that archive reports, or an empty
/// string if there is no archive.
std::string agent_version();

/// Calls run() with the configured provider and the SSH installer, and returns the final status.
/// The caller must hold the coordinator lock.
Result<View> run_coordinator(const ClusterContext& context, Ledger& ledger, const Request& request,
                             const RunHooks& hooks);

}  // namespace skep::coordinator
