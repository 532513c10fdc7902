// Regaining: a recovery that leaves out the majority of Consul's servers or of the swarm's managers
// has no leader to climb by.  Both rafts go on from one survivor then, the keeper, with what it
// has. Consul's leader takes in whoever comes back; the swarm has struck the others off its list,
// and they enter it anew.
//
// The request (fact::kQuorumRecovery) is committed with the recovery's intent and is covered by the
// same confirmation. The survivor reports a result for each Raft group. No node leaves and rejoins
// the swarm until fact::kSwarmForcedEpoch is set, because leaving a working quorum could break it.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "coordinator/policy/plan.h"

namespace skep::coordinator {

/// What goes into the ledger with a recovery of this epoch; empty: the majority is there.
FactUpdates quorum_recovery_facts(const PolicyInput& input, const std::vector<NodeId>& missing,
                         Epoch epoch);

/// The same later, of the open recovery, where skep.yaml promised a majority that the swarm does
/// not have: a node that it names as a manager is a worker still, and only a majority could make it
/// one.
std::optional<Decision> plan_late_quorum_recovery(const PolicyInput& input,
                                        const std::vector<NodeId>& missing, Epoch epoch);

/// Why no survivor can go on alone; empty: one can, or none has to.
std::string describe_quorum_recovery_refusal(const PolicyInput& input, const std::vector<NodeId>& missing);

/// Returns the quorum recovery part of the node's spec for one Raft group.
protocol::QuorumRecoverySpec quorum_recovery_spec(const ClusterState& state, const NodeId& node,
                                 protocol::RaftGroup group);

/// The keeper has said what came of a layer.
std::optional<Decision> end_quorum_recovery(const PolicyInput& input);

}  // namespace skep::coordinator
