// Runs the host checks for a command. None of this needs the coordinator lock.

#pragma once

#include <map>
#include <optional>
#include <span>

#include "coordinator/cli/cluster_context.h"
#include "coordinator/providers/provider.h"
#include "protocol/report/check_result.h"

namespace skep::coordinator {

/// Inspects every machine of the roster that exists. Fails if the ledger or the provider does.
Result<protocol::CheckResults> check_all_hosts(const ClusterContext& context);

/// Inspects the hosts that have not joined, and their paths to all others. Connects to no host if
/// all have joined. Prints any problems, and fails if `skep up` must stop.
Result<void> check_new_hosts(const Invocation& invocation, const ClusterContext& context);

/// Like check_new_hosts(), for all hosts as they will be once Docker and Consul have been erased.
Result<void> check_before_rebuild(const Invocation& invocation, const ClusterContext& context);

/// Like check_new_hosts(), for the sizes of `machines` that are about to be bought.
Result<void> check_before_buying(const Invocation& invocation, const ClusterContext& context,
                                 std::span<const NodeConfig> machines);

/// Checks the memory and disks of machines that do not exist yet. The keys are machine names.
protocol::CheckResults check_machine_sizes(const Config& config,
                                           const std::map<NodeId, MachineSize>& sizes);

}  // namespace skep::coordinator
