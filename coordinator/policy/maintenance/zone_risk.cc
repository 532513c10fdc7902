// Decides whether taking a node out of service makes a quorum depend on one more zone.
//
// A zone is a group of nodes that can fail together. It is critical if the votes outside it are no
// majority. Galera and Raft differ in what the majority is of. A member that stops cleanly leaves
// Galera's view, so the group shrinks. Raft keeps counting a server that is down.
//
// Only a risk that the act adds is reported. One that exists anyway is no reason to wait.

#include "coordinator/policy/maintenance/zone_risk.h"

#include <set>

#include "common/strings.h"
#include "coordinator/config/zones.h"
#include "coordinator/model/nodes/roster.h"

namespace skep::coordinator {
namespace {

/// Returns the zone of each of `voters` that is not `absent`.
std::vector<std::string> zones_of_votes(const std::vector<NodeConfig>& voters,
                                        const std::set<NodeId>& absent) {
  std::vector<std::string> zones;
  for (const NodeConfig& voter : voters) {
    if (!absent.contains(voter.name)) zones.push_back(voter.zone);
  }
  return zones;
}

}  // namespace

std::vector<NodeConfig> galera_voters(const PolicyInput& input) {
  std::vector<NodeConfig> voters = input.config.nodes;
  std::erase_if(voters,
                [&](const NodeConfig& machine) { return is_detached(input.state, machine.name); });
  return voters;
}

std::string describe_zone_risk(const std::vector<NodeConfig>& voters, const NodeId& node) {
  const std::set<std::string> before =
      find_critical_zones(zones_of_votes(voters, {}), voters.size());
  const std::vector<std::string> remaining = zones_of_votes(voters, {node});
  std::vector<std::string> added;
  for (const std::string& zone : find_critical_zones(remaining, remaining.size())) {
    if (!before.contains(zone)) added.push_back(zone);
  }
  return added.empty() ? "" : "losing the zone " + join(added, " or ") + " would stop the cluster";
}

std::string find_avoidable_zone_risk(const PolicyInput& input, const NodeState& node,
                                     protocol::RaftGroup group) {
  std::vector<NodeConfig> servers;
  std::set<NodeId> missing;
  for (const NodeState& each : input.fleet.nodes) {
    // A detached machine is not waited for: it has left, or may itself be waiting for a permit.
    if (!each.server || is_detached(input.state, each.name)) continue;
    servers.push_back(*find_in_roster(input.config.nodes, each.name));
    const bool votes = each.phase == Phase::Online && each.health && is_voter(*each.health, group);
    if (!votes) missing.insert(each.name);
  }
  const auto critical_without = [&](const std::set<NodeId>& absent) {
    return find_critical_zones(zones_of_votes(servers, absent), servers.size());
  };
  // Waiting helps neither with a zone that the restart makes critical even when all others vote,
  // nor with one that is critical already.
  std::set<std::string> unavoidable = critical_without({node.name});
  unavoidable.merge(critical_without(missing));
  missing.insert(node.name);
  for (const std::string& zone : critical_without(missing)) {
    if (!unavoidable.contains(zone)) return zone;
  }
  return "";
}

}  // namespace skep::coordinator
