// Restores the quorum of Consul and the Docker swarm when `skep recover` continues without most of
// the servers (the nodes that vote in both). `missing` lists the nodes that it leaves out, and
// `epoch`, the number of its Galera bootstrap attempt, identifies the request.
//
// Both Raft groups restart from the state of one survivor. Consul's leader readmits servers that
// return. The swarm has dropped the other managers, so each must leave and rejoin when it returns.
//
// The request (fact::kQuorumRecovery) is stored in the transaction that starts the Galera recovery,
// and the operator confirms both together. The survivor reports a result for each Raft group. No
// node leaves and rejoins the swarm until the survivor has really forced a new one
// (fact::kSwarmForcedEpoch), because leaving a working quorum could break it.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "coordinator/policy/plan.h"

namespace skep::coordinator {

/// Returns the request to commit with a recovery in `epoch`. Empty if a quorum remains.
FactUpdates quorum_recovery_facts(const PolicyInput& input, const std::vector<NodeId>& missing,
                                  Epoch epoch);

/// Requests a quorum recovery during an open recovery, if the swarm turns out to have no quorum. A
/// node that should be a manager may still be a worker, and promoting it requires a quorum.
std::optional<Decision> plan_late_quorum_recovery(const PolicyInput& input,
                                                  const std::vector<NodeId>& missing, Epoch epoch);

/// Returns a refusal message if every server is missing, or "" if one remains.
std::string describe_quorum_recovery_refusal(const PolicyInput& input,
                                             const std::vector<NodeId>& missing);

/// Returns the part of the node's desired state that tells it how to recover one Raft group.
protocol::QuorumRecoverySpec quorum_recovery_spec(const ClusterState& state, const NodeId& node,
                                                  protocol::RaftGroup group);

/// Records the result that the survivor reported for one Raft group.
std::optional<Decision> end_quorum_recovery(const PolicyInput& input);

}  // namespace skep::coordinator
