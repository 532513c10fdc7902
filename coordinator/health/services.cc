#include "coordinator/health/services.h"

#include <algorithm>
#include <string>
#include <utility>

#include "common/reasons/clients.h"
#include "common/reasons/health.h"
#include "coordinator/model/nodes/managers.h"

namespace skep::coordinator {
namespace {

using protocol::ManagerRole;

/// Returns None unless the node's manager has had its status for long enough to be judged.
ManagerRole settled_role(const NodeState& node) {
  const bool settled = node.phase == Phase::Online && node.health &&
                       node.health->manager.unchanged_for >= kManagerSettleTime;
  return settled ? node.health->manager.role : ManagerRole::None;
}

std::vector<std::string> manager_fixes(const NodeState& manager) {
  const std::string docker = "skep ssh " + manager.name.value + " -- docker ";
  return {docker + "logs --tail 20 " + protocol::kManagerContainer,
          docker + "restart " + protocol::kManagerContainer + "  # does not affect MariaDB"};
}

/// Such a warning is already a condition, and has the better explanation.
bool has_manager_warning(const NodeState& node) {
  const auto warns = [&](const char* name) {
    const ReconcilerStatus* status = node.reconciler(name);
    return status != nullptr && status->report.reason != Reason::None;
  };
  return warns(protocol::reconciler::kManagerImage) || warns(protocol::reconciler::kManager);
}

bool may_be_primary_manager(const NodeState& node) {
  const ManagerRole role = settled_role(node);
  return node.server && (role == ManagerRole::None || role == ManagerRole::Primary);
}

void check_managed_engine(const NodeState& primary, const NodeState& node, Conditions& conditions) {
  for (const protocol::ManagedEngine& engine : primary.health->manager.engines) {
    if (engine.node != node.name || engine.health == protocol::EngineHealth::Healthy) continue;
    const std::string health(protocol::to_string(engine.health));
    conditions.add(Reason::SwarmEngineUnhealthy, "the swarm schedules no containers on this node")
        .explanation = {
        .cause = "The primary manager must find the engine in Consul, and reach its port 2376.",
        .evidence = {primary.name.value + " reports it as " + health +
                     (engine.error.empty() ? "" : ": " + engine.error)},
        .fix = manager_fixes(primary)};
  }
}

}  // namespace

void check_proxy_health(const NodeState& node, Conditions& conditions) {
  const ReconcilerStatus* reconciler = node.reconciler(protocol::reconciler::kProxy);
  if (reconciler == nullptr || !node.health || node.health->routing.dns_only) return;
  const protocol::Report& report = reconciler->problem();
  Explanation explanation = report.explanation;
  if (report.reason != Reason::None) explanation.cause = report.message;
  if (explanation.fix.empty()) explanation.fix = {"skep up  # checks and restarts the proxy"};

  const protocol::RoutingStatus& routing = node.health->routing;
  const bool failing = report.reason == Reason::ProxyDown;
  if (failing || (!routing.proxy_up && !routing.members.empty())) {
    conditions
        .add(Reason::ProxyDown,
             "HAProxy is down, so this node's writer and reader ports do not work",
             severe_if(failing))
        .explanation = std::move(explanation);
  } else if (report.reason == Reason::VirtualIpUnavailable) {
    conditions.add(Reason::VirtualIpUnavailable, "this node cannot hold the virtual IP")
        .explanation = std::move(explanation);
  }
}

void check_registration(const NodeState& node, Conditions& conditions) {
  if (node.phase != Phase::Online || !node.health) return;
  const auto& problems = node.health->registration_problems;
  if (problems.empty()) return;
  conditions.add(Reason::ContainerNotRegistered, problems.front()).explanation = {
      .cause =
          "A container's published ports are not in Consul. A service name has up to 63 letters, "
          "digits, hyphens and underscores, and is not consul, galera or mariadb. The database is "
          "not affected.",
      .evidence = problems,
      .fix = {"Recreate the container with another SERVICE_NAME or SERVICE_TAGS, or with "
              "SERVICE_IGNORE=true.",
              "skep up  # if Consul rejects a change: restores the node's policy"}};
}

void check_manager_health(const Fleet& fleet, const NodeState& node, Conditions& conditions) {
  if (node.phase != Phase::Online || !node.health) return;
  const ManagerRole role = settled_role(node);
  if (role == ManagerRole::Down && !has_manager_warning(node)) {
    conditions.add(Reason::SwarmManagerDown, "the swarm manager does not respond").explanation = {
        .cause = "Docker clients cannot use this node's manager. MariaDB does not need it.",
        .evidence = {node.health->manager.error},
        .fix = manager_fixes(node)};
  }
  if (role == ManagerRole::Replica && std::ranges::none_of(fleet.nodes, may_be_primary_manager)) {
    conditions.add(Reason::SwarmNoPrimary, "the swarm manager has no primary").explanation = {
        .cause = "No manager can lock docker/swarm/leader in Consul, which needs a Consul leader.",
        .evidence = {"every manager that responds is a replica"},
        .fix = manager_fixes(node)};
  }
  const auto primary = std::ranges::find(fleet.nodes, ManagerRole::Primary, settled_role);
  if (primary != fleet.nodes.end() && node.health->stage == protocol::Stage::Serving)
    check_managed_engine(*primary, node, conditions);
}

}  // namespace skep::coordinator
