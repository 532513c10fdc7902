// What replacing and removing have in common: the steps that take a machine out of the cluster,
// and the safety check that they repeat until the machine is gone.

#pragma once

#include <optional>
#include <vector>

#include "coordinator/operations/definitions.h"

namespace skep::coordinator::operations {

/// Returns whether the node's agent is online and reports it as part of a Primary Component.
bool is_active_member(const PolicyInput& input, const NodeState& node);

/// Returns whether any node other than `node` accepts queries.
bool is_served_by_others(const PolicyInput& input, const NodeId& node);

/// Returns whether the machine has never run an agent, so that it has neither data nor a vote.
bool is_unused_machine(const ClusterState& state, const NodeId& node);

/// Returns the nodes in the order in which to take them out: offline ones first, then active
/// members, and the writer last. The names must be in the roster.
std::vector<const NodeState*> retirement_order(const PolicyInput& input,
                                               const std::vector<NodeId>& names);

/// Returns whether taking `nodes` out is a Plan::is_repair: none is an active member, and no
/// unfinished operation is replacing or removing any of them, or is blocking writes to a table.
bool is_repair(const PolicyInput& input, const std::vector<const NodeState*>& nodes);

/// Returns the --lose-after of a replacement or a removal.
std::optional<Seqno> accepted_loss(const Operation& operation);

/// Fails if the provider would destroy or power off the machine that the coordinator runs on.
Result<void> require_other_machine(const PolicyInput& input, const NodeId& machine);

/// Fails if taking `node` out of the cluster cannot start (see check_retirement()).
Result<void> require_retirable(const PolicyInput& input, const NodeState& node,
                               std::optional<Seqno> lose_after);

/// Returns why destroying the machine at this moment could lose data or a quorum, or nullopt.
std::optional<Error> find_removal_risk(const PolicyInput& input, const NodeState& node,
                                       std::optional<Seqno> lose_after);

/// Like find_removal_risk(), for a destruction that has started. Nothing is at risk any more if
/// the provider has destroyed the machine, or is doing so.
std::optional<Error> find_destruction_risk(const PolicyInput& input, const NodeState& node,
                                           const Operation& operation);

/// Appends the steps for a machine whose member is not active.
void append_disposal(const PolicyInput& input, Steps& steps, const NodeId& node);

/// Appends the steps for a machine in any state. Those that only an active member needs are
/// skipped at run time, so the operation continues if the machine dies halfway.
void append_retirement(const PolicyInput& input, Steps& steps, const NodeId& node);

/// Returns whether the machine of the current step can no longer be kept in the cluster.
bool is_retirement_committed(const PolicyInput& input, const Operation& operation);

/// Returns the steps from the current one up to the next that destroys or releases a machine.
Steps rest_of_retirement(const Operation& operation);

}  // namespace skep::coordinator::operations
