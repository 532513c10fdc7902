#include "coordinator/policy/maintenance/zone_risk.h"

#include <set>

#include "common/strings.h"
#include "coordinator/config/zones.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/model/nodes/servers.h"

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
    if (each.phase != Phase::Online || !each.health || !is_voter(*each.health, group))
      missing.insert(each.name);
  }
  const auto critical_without = [&](const std::set<NodeId>& absent) {
    return find_critical_zones(zones_of_votes(servers, absent), servers.size());
  };
  std::set<std::string> unavoidable = critical_without({node.name});
  unavoidable.merge(critical_without(missing));
  missing.insert(node.name);
  for (const std::string& zone : critical_without(missing)) {
    if (!unavoidable.contains(zone)) return zone;
  }
  return "";
}

}  // namespace skep::coordinator
