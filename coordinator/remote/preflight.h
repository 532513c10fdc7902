// Runs the host checks for a command. None of this needs the coordinator lock.

#pragma once

#include <map>
#include <optional>
#include <span>

#include "coordinator/cluster/cluster_context.h"
#include "coordinator/providers/provider.h"
#include "protocol/report/check_result.h"

namespace skep::coordinator {

/// AfterRebuild checks all hosts as they will be once Docker and Consul have been erased.
enum class CheckScope : std::uint8_t { AllHosts, NewHosts, AfterRebuild };

/// Inspects the machines of the roster that exist. Fails if the ledger or the provider does.
Result<protocol::CheckResults> check_hosts(const ClusterContext& context, CheckScope scope);

/// Checks the memory and disks of machines that do not exist yet. The keys are machine names.
protocol::CheckResults check_machine_sizes(const Config& config,
                                           const std::map<NodeId, MachineSize>& sizes);

}  // namespace skep::coordinator
