#include "coordinator/policy/explain/pending_changes.h"

#include <algorithm>
#include <array>
#include <map>
#include <string>
#include <utility>

#include "common/machine_name.h"
#include "common/strings.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/policy/explain/view_builder.h"
#include "coordinator/policy/maintenance/pairing.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/maintenance/permit.h"
#include "coordinator/policy/security/certificate_profile.h"
#include "protocol/mariadb/events.h"

namespace skep::coordinator {
namespace {

// What the agents have done since 1.1, and since 1.2. New settings are in config/settings.
constexpr std::array kBehaviorsSinceV11{
    "keep unarchived binlogs beyond backup.binlog.max_local_size",
    "keep MariaDB's temporary files on the data volume, from its next start",
    "raise the limits on open files and connections",
    "make the host wait for MariaDB when it shuts down"};
constexpr std::array kBehaviorsSinceV12{
    "restart the proxies one at a time, so that they notice dead clients",
    "set net.ipv4.tcp_retries2 to 6 for the whole host",
    "restart a member whose appliers are deadlocked, or whose state transfer has stalled"};

/// Returns "1.1.0" for "1.1.0+4b549beaae1b".
std::string without_build_id(const std::string& version) {
  return version.substr(0, version.find('+'));
}

std::string describe_removal(const Config& config) {
  return config.capabilities.manages_machines ? "drain, leave the cluster and destroy the machine"
                                              : "drain, leave the cluster and release the host";
}

void add_renewals(const PolicyInput& input, std::vector<PlanLine>& lines) {
  std::vector<NodeId> nodes;
  bool restarts = false;
  for (const NodeState& node : input.fleet.nodes) {
    for (const IssuedCertificate& issued : input.state.get(fact::kCertificates.of(node.name))) {
      if (input.now.utc < issued.renews_at() || is_paused(input.state, node.name) ||
          !needs_certificate(input.config, node, issued.domain))
        continue;
      if (nodes.empty() || nodes.back() != node.name) nodes.push_back(node.name);
      restarts = restarts || issued.domain == protocol::TrustDomain::Engine;
    }
  }
  if (nodes.empty()) return;
  lines.push_back({restarts ? PlanAction::Restart : PlanAction::Prepare, join_names(nodes),
                   "renew certificates", restarts,
                   restarts ? "rolling restart of Docker and MariaDB" : "applied online"});
}

std::string describe_bootstrap(const PolicyInput& input) {
  if (awaits_seed(input.config, input.state))
    return "seed from the primary's backups, and follow it";
  return input.state.has(fact::kStateUuid) ? "bootstrap from the node with the highest seqno"
                                           : "bootstrap a new, empty cluster";
}

}  // namespace

std::vector<PlanLine> pending_changes(const PolicyInput& input) {
  const ClusterState& state = input.state;
  std::map<PlanAction, std::vector<NodeId>> nodes;
  for (const NodeState& node : input.fleet.nodes) {
    if (find_in_roster(input.config.nodes, node.name)->listing == Listing::Deleted ||
        is_retiring(state, node.name)) {
      nodes[PlanAction::Remove].push_back(node.name);
      continue;
    }
    if (is_paused(state, node.name)) {
      nodes[PlanAction::Skip].push_back(node.name);
      continue;
    }
    const bool exists = node.machine.has_value() || state.has(fact::kPrivateAddress.of(node.name));
    if (!exists) nodes[PlanAction::Create].push_back(node.name);
    if (exists && node.phase == Phase::Absent) nodes[PlanAction::Start].push_back(node.name);
    if (!has_agent(state, node.name)) nodes[PlanAction::Install].push_back(node.name);
    const bool serving = displayed_stage(input, node) == protocol::Stage::Serving;
    nodes[serving ? PlanAction::Keep : PlanAction::Prepare].push_back(node.name);
  }

  std::vector<PlanLine> lines;
  const auto add = [&](PlanAction action, std::string detail) {
    if (nodes[action].empty()) return;
    lines.push_back({action, join_names(nodes[action]), std::move(detail)});
  };
  add(PlanAction::Create, "create the machine");
  add(PlanAction::Start, "power on");
  add(PlanAction::Install, "install the agent");
  add(PlanAction::Prepare, "set up the disk, Docker, Consul, swarm and MariaDB as needed");
  const auto is_serving_now = [&](const NodeState& node) {
    return displayed_stage(input, node) == protocol::Stage::Serving;
  };
  if (nodes[PlanAction::Skip].empty() && std::ranges::none_of(input.fleet.nodes, is_serving_now)) {
    lines.push_back({PlanAction::Bootstrap, input.config.cluster, describe_bootstrap(input)});
  }
  add_renewals(input, lines);
  add(PlanAction::Remove, describe_removal(input.config));
  add(PlanAction::Keep, "");
  add(PlanAction::Skip, "paused; skipped until `skep resume`");
  for (const NodeState& node : input.fleet.nodes) {
    const ReconcilerStatus* requester = permit_requester(node);
    if (requester == nullptr) continue;
    lines.push_back({.action = PlanAction::Restart,
                     .target = node.name.value,
                     .detail = requester->report.message,
                     .disruptive = true});
  }
  return lines;
}

void add_node_changes(const Config& desired, View& view) {
  std::vector<NodeId> added;
  for (const NodeConfig& node : desired.nodes) added.push_back(node.name);
  std::vector<NodeId> deleted;
  for (const NodeView& node : view.nodes) {
    const NodeId name = configured_name(node.name);
    std::erase(added, name);
    if (node.listing != Listing::Deleted && find_in_roster(desired.nodes, name) == nullptr)
      deleted.push_back(node.name);
  }
  if (!added.empty()) {
    if (desired.capabilities.manages_machines)
      view.plan.push_back({PlanAction::Create, join_names(added), "create the machine"});
    view.plan.push_back({PlanAction::Prepare, join_names(added), "set up and join the cluster"});
  }
  if (deleted.empty()) return;
  for (PlanLine& line : view.plan) {
    std::vector<std::string> names = split_fields(line.target);
    for (const NodeId& machine : deleted) std::erase(names, machine.value);
    line.target = join(names, " ");
  }
  std::erase_if(view.plan, [](const PlanLine& line) { return line.target.empty(); });
  view.plan.push_back({PlanAction::Remove, join_names(deleted), describe_removal(desired)});
}

void add_agent_upgrades(const std::string& version, View& view) {
  if (version.empty()) return;
  std::map<std::string, std::vector<NodeId>> outdated;  // By release.
  for (const NodeView& node : view.nodes) {
    const bool differs = !node.agent_version.empty() && node.agent_version != version;
    if (differs && node.condition != NodeCondition::Paused)
      outdated[without_build_id(node.agent_version)].push_back(node.name);
  }
  const std::string to = without_build_id(version);
  for (const auto& [from, nodes] : outdated) {
    const auto add = [&, names = join_names(nodes)](std::string detail) {
      view.plan.push_back({PlanAction::Prepare, names, std::move(detail)});
    };
    add(from == to ? "install another build of the agent"
                   : "upgrade the agent from " + from + " to " + to);
    if (from == to) continue;
    const bool is_1_0 = from.starts_with("1.0.");
    if (is_1_0) {
      add("run scheduled events only on the writer");
      if (view.server_settings && protocol::wants_event_scheduler(view.server_settings->settings)) {
        view.plan.back().disruptive = true;
        view.plan.back().consequence = "another rolling restart of MariaDB";
      }
      std::ranges::for_each(kBehaviorsSinceV11, add);
    }
    if (is_1_0 || from.starts_with("1.1.")) std::ranges::for_each(kBehaviorsSinceV12, add);
  }
}

}  // namespace skep::coordinator
