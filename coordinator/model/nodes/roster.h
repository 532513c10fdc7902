// The roster: the machines that a cluster consists of right now.
//
// skep.yaml lists nodes, but the cluster can differ from that list. A replacement runs beside its
// predecessor for a while, and a machine whose entry was deleted stays a member until `skep up`
// has removed it. Policies, specs and providers all work with the roster.

#pragma once

#include <vector>

#include "common/result.h"
#include "coordinator/config/config.h"
#include "coordinator/model/ledger/cluster_state.h"

namespace skep::coordinator {

/// Returns `config`, as parsed from skep.yaml, with one entry in `nodes` for each machine. The
/// entries have machine names (common/machine_name.h). Current machines come first, in file order.
Config resolve_roster(Config config, const Facts& facts);

/// Returns the entry with the machine name `name`, or else the current machine of the node with
/// that name, or null.
const NodeConfig* find_in_roster(const std::vector<NodeConfig>& roster, const NodeId& name);

/// Returns the update that keeps `machine` in the roster, whatever happens to skep.yaml.
FactUpdate roster_update(const NodeConfig& machine);

/// Returns the name under which the existing host of `node` is enrolled. That is the node's own
/// name, unless the host's entry in skep.yaml was renamed.
NodeId host_owner(const ClusterState& state, const NodeConfig& node);

/// Refuses with Reason::RoleChanged if skep.yaml gives an existing machine another role. The roster
/// keeps the recorded one, because a data node that turned arbitrator would hide its data.
Result<void> check_roles_unchanged(const Config& roster);

/// Refuses with Reason::SshHostKeyNotPinned if `host_keys` is in use, and lacks this new host. An
/// operator who pins host keys does not want one to be trusted on first use.
Result<void> check_host_is_pinned(const Config& config, const std::string& address,
                                  std::uint16_t port);

/// Returns whether the service has replaced the machine, and the operator has not discarded it yet.
/// Such a machine is not in the roster.
bool is_kept(const ClusterState& state, const NodeId& machine);

/// Returns whether an operation is taking the machine out of the cluster.
bool is_retiring(const ClusterState& state, const NodeId& machine);

/// Returns whether the machine has not started to join Galera, or has left it for good. It cannot
/// have the newest data, so neither an outage recovery nor a permit waits for it.
bool is_detached(const ClusterState& state, const NodeId& machine);

}  // namespace skep::coordinator
