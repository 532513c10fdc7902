#include "coordinator/health/machines.h"

#include <chrono>
#include <map>
#include <string>
#include <vector>

#include "common/machine_name.h"
#include "common/reasons/health.h"
#include "common/reasons/operations.h"
#include "common/reasons/state.h"
#include "common/strings.h"
#include "coordinator/config/period.h"
#include "coordinator/config/zones.h"
#include "coordinator/policy/maintenance/zone_risk.h"

namespace skep::coordinator {
namespace {

void check_due_replacement(const PolicyInput& input, const NodeState& node,
                           Conditions& conditions) {
  const std::string& name = node.name.value;
  if (const auto& obstacle = node.replacement.obstacle) {
    Condition& held =
        conditions.add(Reason::ReplacementHeld,
                       name + " is gone, but is not being replaced: " + obstacle->message);
    held.subject = name;
    held.explanation.fix = {"skep replace " + configured_name(node.name).value +
                            (input.config.capabilities.manages_machines ? "" : " --with ADDRESS")};
  } else if (const auto& since = node.replacement.gone_since) {
    const Duration left = *since + input.config.auto_replace.after - input.now.tick;
    const auto minutes = std::chrono::ceil<std::chrono::minutes>(std::max(left, Duration{1}));
    conditions.set_node(node.name);
    conditions.add(Reason::ReplacementDue, "will be replaced within " + format_period(minutes) +
                                               ", unless it returns or is paused");
    conditions.set_node({});
  }
}

std::string describe_power(const PolicyInput& input, const NodeId& name,
                           const KeptMachine& machine) {
  if (machine.powered_off) return "was powered off";
  const auto kept = input.fleet.kept.find(name);
  if (kept == input.fleet.kept.end() || kept->second.power_off.failures == 0)
    return "may still be running";
  return "could not be powered off (" + kept->second.power_off.message + ")";
}

/// Planned work accepts this risk, but is not expected to keep a member out for long.
void check_zones_during_maintenance(const PolicyInput& input, Conditions& conditions) {
  for (const NodeState& node : input.fleet.nodes) {
    const bool is_out = input.state.get(fact::kMaintenance.of(node.name)) >= Maintenance::Stopped ||
                        input.state.open(IntentKind::Permit, node.name) != nullptr;
    const std::string risk = is_out ? describe_zone_risk(galera_voters(input), node.name) : "";
    if (risk.empty()) continue;
    conditions
        .add(Reason::ZoneHoldsQuorum, "while " + node.name.value + " is out of service, " + risk,
             Grade::Mild)
        .explanation = {.cause = "Without that member, one zone has half of the votes.",
                        .fix = {"skep why " + configured_name(node.name).value}};
  }
}

}  // namespace

void check_zones(const PolicyInput& input, Conditions& conditions) {
  check_zones_during_maintenance(input, conditions);
  std::vector<std::string> members;
  std::vector<std::string> servers;
  for (const NodeConfig& node : input.config.nodes) {
    if (node.listing == Listing::Replacement) continue;
    members.push_back(node.zone);
    if (input.fleet.find(node.name)->server) servers.push_back(node.zone);
  }
  std::map<std::string, std::vector<std::string>> quorums;  // By zone.
  if (const auto zone = find_dominant_zone(members)) quorums[*zone].emplace_back("Galera");
  // Roles move one at a time, and the end result is as even as possible.
  const bool is_settled = current_node_operation(input.state) == nullptr &&
                          !input.state.has(fact::kChangingRole) && !input.request.brings_up();
  if (const auto zone = find_dominant_zone(servers); zone && is_settled)
    quorums[*zone].emplace_back("Consul and the swarm");

  for (const auto& [zone, names] : quorums) {
    Condition& risk = conditions.add(
        Reason::ZoneHoldsQuorum,
        "losing the zone " + zone + " would cost the quorum of " + join(names, ", "));
    risk.subject = zone;
    risk.explanation = {
        .cause = "Each zone must have fewer than half of the votes, which takes three zones.",
        .fix = {"Move a node to another zone, or add an arbitrator in a third one."}};
  }
}

void check_replacements(const PolicyInput& input, Conditions& conditions) {
  for (const NodeState& node : input.fleet.nodes) check_due_replacement(input, node, conditions);
  const ProviderCapabilities& provider = input.config.capabilities;
  for (const auto& [name, machine] : input.state.facts.all(fact::kKeptMachine)) {
    Condition& kept = conditions.add(
        Reason::MachineKept, "the replaced machine " + name + " (" + machine.private_address +
                                 ") " + describe_power(input, NodeId(name), machine) +
                                 (provider.billed ? ", and is still billed" : ""));
    kept.subject = name;
    kept.explanation = {
        .cause = "Skep has replaced it by itself, and keeps its disk until you confirm.",
        .fix = {"skep machine discard " + name +
                (provider.manages_machines ? "  # destroys it with its disk"
                                           : "  # after you have shut it down or erased it")}};
  }
}

void check_standby(const ClusterState& state, Conditions& conditions) {
  if (!state.has(fact::kStandby)) return;
  conditions.add(Reason::StandbyTookOver, "the service is gone, and its standby has taken over")
      .explanation = {
      .cause =
          "A standby monitors the cluster and recovers it from outages, but does nothing else.",
      .fix = {"skep promote  # on the machine that is to manage the cluster from now on"}};
}

}  // namespace skep::coordinator
