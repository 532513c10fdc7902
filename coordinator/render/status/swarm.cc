#include "coordinator/render/status/swarm.h"

#include <nlohmann/json.hpp>

#include "common/machine_name.h"
#include "common/strings.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {
namespace {

std::string swarm_mode_cell(const protocol::Health& health) {
  if (health.swarm_role == protocol::SwarmRole::None) return "";
  return health.swarm_leader ? "leader" : std::string(protocol::to_string(health.swarm_role));
}

std::string classic_cell(const View& view, const NodeView& node) {
  const protocol::ManagerRole role = node.health->manager.role;
  if (role <= protocol::ManagerRole::Down && node.health->stage < protocol::Stage::Swarmed)
    return "";
  std::string cell(protocol::to_string(role));
  if (role == protocol::ManagerRole::None) cell = "engine";
  if (role == protocol::ManagerRole::Down) cell = "manager down";
  const auto health = summarize_managers(view).health_of(node.name);
  if (!health || node.condition == NodeCondition::Lost) return cell;
  return cell + ", " + std::string(protocol::to_string(*health));
}

Json configured_names_json(const std::vector<NodeId>& machines) {
  Json names = Json::array();
  for (const NodeId& machine : machines) names.push_back(configured_name(machine).value);
  return names;
}

}  // namespace

std::string swarm_cell(const View& view, const NodeView& node) {
  if (!node.health) return "";
  return view.swarm_kind == protocol::SwarmKind::Classic ? classic_cell(view, node)
                                                         : swarm_mode_cell(*node.health);
}

std::string describe_managers(const ManagerSummary& managers) {
  if (!managers.has_managers()) return "no manager is running";
  std::string text = managers.primaries.empty() ? "no primary" : "";
  const auto add = [&](const char* label, const std::vector<NodeId>& nodes) {
    if (!nodes.empty()) text += label;
    for (const NodeId& node : nodes) text += " " + node.value;
  };
  add("primary", managers.primaries);
  add(managers.replicas.size() == 1 ? ", replica" : ", replicas", managers.replicas);
  add(", manager down on", managers.down);
  if (managers.engines.empty()) return text;
  return text + "; " + std::to_string(managers.healthy_engines()) + " of " +
         plural(managers.engines.size(), "engine") + " Healthy";
}

std::string swarm_headline(const View& view) {
  if (view.swarm_kind != protocol::SwarmKind::Classic) return "";
  return "Classic swarm: " + describe_managers(summarize_managers(view)) + "\n";
}

void add_swarm_json(const View& view, Json& status) {
  if (view.swarm_kind != protocol::SwarmKind::Classic) return;
  const ManagerSummary managers = summarize_managers(view);
  const Json primaries = configured_names_json(managers.primaries);
  Json engines = Json::array();
  for (const NodeView& node : view.nodes) {
    const auto health = managers.health_of(node.name);
    engines.push_back({{"name", configured_name(node.name).value},
                       {"health", health ? Json(protocol::to_string(*health)) : Json()}});
  }
  status["classic_swarm"] = {{"primary", primaries.size() == 1 ? primaries[0] : Json()},
                             {"replicas", configured_names_json(managers.replicas)},
                             {"down", configured_names_json(managers.down)},
                             {"engines", engines}};
}

}  // namespace skep::coordinator
