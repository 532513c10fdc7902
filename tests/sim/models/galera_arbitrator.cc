// The part of GaleraModel that is specific to garbd (galera.md 2.11).

#include "agent/clients/garbd.h"
#include "tests/sim/models/galera_model.h"

namespace skep::sim {

using namespace std::chrono_literals;

void GaleraModel::start_arbitrator(const NodeId& node, const std::string& cluster_name) {
  Member& db = member(node);
  ++db.run_id;
  db.arbitrator = true;
  db.position = {.uuid = std::string(protocol::kZeroUuid)};
  db.certificates = installed_certificates(node);
  db.cluster_name = cluster_name;
  set_phase(node, Phase::Connecting);
  schedule(node, 20ms, 500ms, [this, node] { find_primary(node); });
}

bool GaleraModel::is_arbitrating(const NodeId& node) const {
  return members_.at(node).phase == Phase::Arbitrating && !links_.is_frozen(node);
}

void GaleraModel::save_arbitrator_view(const NodeId& node, const Component& component) {
  const SavedView& view = component.saved;
  std::string text = "#vwbeg\nview_id: 3 " + view.uuid + " " + std::to_string(view.number) + "\n";
  for (const NodeId& name : component.view) text += "member: " + name.value + " 0\n";
  member(node).host.files->write(std::string(agent::garbd::kViewPath), text + "#vwend\n");
}

}  // namespace skep::sim
