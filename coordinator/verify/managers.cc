#include "coordinator/verify/managers.h"

#include <algorithm>

#include "common/explanation.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/embedded/cluster_reader.h"
#include "coordinator/render/status/swarm.h"

namespace skep::coordinator::verify {
namespace {

constexpr Duration kManagersTimeout{60'000};

/// Returns why the node's agent cannot run the manager that it should, or "".
std::string manager_obstacle(const NodeView& node) {
  if (const ReconcilerView* failed = manager_failure(node)) return failed->message;
  return node.condition == NodeCondition::Lost ? "the agent does not respond" : "";
}

std::string manager_problem(const NodeView& node) {
  if (std::string obstacle = manager_obstacle(node); !obstacle.empty()) return obstacle;
  const auto status = node.health ? node.health->manager : protocol::ManagerStatus{};
  if (status.role <= protocol::ManagerRole::Down)
    return status.error.empty() ? "the manager is not running" : status.error;
  for (const protocol::ManagedEngine& engine : status.engines) {
    if (engine.health == protocol::EngineHealth::Healthy) continue;
    return engine.node.value + " is " + std::string(protocol::to_string(engine.health)) +
           (engine.error.empty() ? "" : " (" + engine.error + ")");
  }
  return "";
}

}  // namespace

VerifyCheck evaluate_managers(const View& view) {
  const ManagerSummary managers = summarize_managers(view);
  const std::string message = describe_managers(managers);
  for (const NodeView& node : view.nodes) {
    const std::string problem = node.server ? manager_problem(node) : "";
    if (!problem.empty()) return {"managers", message + "; on " + node.name.value + ": " + problem};
  }
  return {"managers", message,
          managers.primaries.size() == 1 && managers.healthy_engines() == view.nodes.size()};
}

VerifyCheck check_managers(const ClusterContext& context) {
  if (!applied_config(context).classic.has_managers())
    return {"managers", "classic.manager_image is none", /*passed=*/true, /*skipped=*/true};
  const Tick deadline = SystemClock().now().tick + kManagersTimeout;
  const auto may_settle = [](const NodeView& node) { return manager_obstacle(node).empty(); };
  VerifyCheck check{"managers", "interrupted"};
  const auto watched = watch_view(context, [&](const View& view) {
    if (!check.passed) check = evaluate_managers(view);
    return !check.passed && std::ranges::all_of(view.nodes, may_settle) &&
           SystemClock().now().tick < deadline;
  });
  return watched ? check : VerifyCheck{"managers", one_line(watched.error())};
}

}  // namespace skep::coordinator::verify
