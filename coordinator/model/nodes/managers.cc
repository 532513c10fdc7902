#include "coordinator/model/nodes/managers.h"

#include <algorithm>

namespace skep::coordinator {

std::optional<protocol::EngineHealth> ManagerSummary::health_of(const NodeId& node) const {
  const auto found = std::ranges::find(engines, node, &protocol::ManagedEngine::node);
  return found == engines.end() ? std::nullopt : std::optional(found->health);
}

std::size_t ManagerSummary::healthy_engines() const {
  return static_cast<std::size_t>(std::ranges::count(engines, protocol::EngineHealth::Healthy,
                                                     &protocol::ManagedEngine::health));
}

const ReconcilerView* manager_failure(const NodeView& node) {
  for (const ReconcilerView& reconciler : node.reconcilers) {
    const bool relevant = reconciler.name == protocol::reconciler::kManagerImage ||
                          reconciler.name == protocol::reconciler::kManager;
    if (relevant && reconciler.reason != Reason::None) return &reconciler;
  }
  return nullptr;
}

ManagerSummary summarize_managers(const View& view) {
  using protocol::ManagerRole;
  ManagerSummary summary;
  for (const NodeView& node : view.nodes) {
    if (!node.health || node.condition == NodeCondition::Lost) continue;
    const protocol::ManagerStatus& status = node.health->manager;
    if (status.role == ManagerRole::Primary) summary.primaries.push_back(node.name);
    if (status.role == ManagerRole::Replica) summary.replicas.push_back(node.name);
    if (status.role == ManagerRole::Down) summary.down.push_back(node.name);
    if (status.role == ManagerRole::Primary || summary.engines.empty())
      summary.engines = status.engines;
  }
  return summary;
}

}  // namespace skep::coordinator
