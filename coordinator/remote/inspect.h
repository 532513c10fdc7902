// Reads from hosts over SSH what no connected agent can be asked for. Changes nothing.

#pragma once

#include <map>
#include <vector>

#include "coordinator/cluster/cluster_context.h"
#include "coordinator/providers/billing_account.h"
#include "coordinator/render/changes/guests.h"
#include "coordinator/ssh/host_output.h"
#include "coordinator/state/node_snapshot.h"

namespace skep::coordinator {

/// Reads what the agents have stored. Each must respond, because any may have the highest term.
Result<std::vector<NodeSnapshot>> fetch_snapshots(const ClusterContext& context,
                                                  const std::vector<Machine>& machines);

/// Asks the agent's program, so that the operator approves exactly the disk that the agent will
/// use.
Result<std::vector<install::HostDisk>> list_disks(const ClusterContext& context,
                                                  const Machine& machine);

/// Describes a guest without connecting to it.
GuestRow to_guest_row(const BilledGuest& target);

/// Checks whether each guest is in use. One that cannot be checked is not an orphan.
std::vector<GuestRow> inspect_guests(const ClusterContext& context,
                                     const std::vector<BilledGuest>& guests);

/// Returns the last lines of each agent's log, or the error instead.
std::map<NodeId, std::vector<std::string>> read_agent_logs(const ClusterContext& context,
                                                           const std::vector<Machine>& machines);

}  // namespace skep::coordinator
