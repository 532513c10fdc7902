// What the loss of a zone would cost while a node is out of service.
//
// A member that stops cleanly leaves Galera's group, so of zones with 2, 2 and 1 nodes, four votes
// remain, and one zone has half of them. A server that is down still counts in Consul and the
// swarm, with the same result. Skep does not take that risk for an optional act, such as an
// ejection. Rolling work has to, or such a cluster could never be upgraded.

#pragma once

#include <string>
#include <vector>

#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

/// Returns the machines that vote in Galera while they run, including arbitrators.
std::vector<NodeConfig> galera_voters(const PolicyInput& input);

/// Returns what stopping the member of `node` adds to the risks of `voters`, or "":
/// "losing the zone a or b would stop the cluster".
std::string describe_zone_risk(const std::vector<NodeConfig>& voters, const NodeId& node);

/// Returns a zone that the Raft group would depend on only because `node` goes down while another
/// server has no vote, or "". Waiting for that server avoids the risk. A server that has no vote
/// itself adds none, so two of them never wait for each other.
std::string find_avoidable_zone_risk(const PolicyInput& input, const NodeState& node,
                                     protocol::RaftGroup group);

}  // namespace skep::coordinator
