// Selects the hosts of `skep uninstall`, and runs the uninstaller on them over SSH.

#pragma once

#include <vector>

#include "coordinator/api/control/coordinator_lock.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/model/ledger/cluster_state.h"
#include "coordinator/model/nodes/machine.h"
#include "coordinator/render/changes/uninstall.h"

namespace skep::coordinator::uninstall {

/// Returns the cluster's machines, except the `skipped` ones. Fails with Reason::NodeUnreachable or
/// Reason::ForeignContainersRunning if one cannot be uninstalled now. Changes nothing.
Result<std::vector<Machine>> find_cluster_hosts(const ClusterContext& context,
                                                const std::vector<std::string>& skipped);

struct HostArgument {
  std::string host;  // A former node's name, or [USER@]ADDRESS[:PORT].
  std::string key;   // If empty, the SSH key of the first node is used.
};

/// Like find_cluster_hosts(), for `options.host`. Refuses with Reason::HostStillInCluster if that
/// is one of the nodes, under any of its names or addresses.
Result<Machine> find_former_host(const ClusterContext& context, const ClusterState& state,
                                 const HostArgument& options);

/// Uninstalls the hosts in parallel, with progress on stderr. Returns a result for each, in order.
std::vector<UninstalledHost> uninstall_hosts(const ClusterContext& context,
                                             const ClusterState& state,
                                             const std::vector<Machine>& hosts, bool wipe_data);

/// Has a coordinator record the hosts that have succeeded.
Result<void> record_uninstalled(const ClusterContext& context, CoordinatorLock& lock,
                                const std::vector<UninstalledHost>& hosts, bool wiped);

}  // namespace skep::coordinator::uninstall
