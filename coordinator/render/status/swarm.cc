#include "coordinator/render/status/swarm.h"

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

std::vector<NodeId> to_configured_names(std::vector<NodeId> machines) {
  for (NodeId& machine : machines) machine = configured_name(machine);
  return machines;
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

void classic_swarm_fields(Fields& f, const View& view) {
  const ManagerSummary managers = summarize_managers(view);
  const std::vector<NodeId> primaries = to_configured_names(managers.primaries);
  f("primary", primaries.size() == 1 ? &primaries.front() : nullptr);
  f("replicas", to_configured_names(managers.replicas));
  f("down", to_configured_names(managers.down));
  f.nested("engines", view.nodes, [&](Fields& e, const NodeView& node) {
    e("name", configured_name(node.name));
    e("health", managers.health_of(node.name));
  });
}

}  // namespace skep::coordinator
