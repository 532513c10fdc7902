// The part of GaleraModel that stands in for the backup repository.

#include "tests/sim/models/galera_model.h"

namespace skep::sim {

Position GaleraModel::stage_copy(const NodeId& node) {
  // The seqno is far below that of the old data, which must nevertheless never win again.
  const Position position{.uuid = new_uuid(), .seqno = 1};
  const std::string directory = "/opt/mysql/" + std::string(agent::database::kStagedName);
  Files& files = *member(node).host.files;
  files.write(directory + "/ibdata1", to_string(position) + "\n0");
  files.write(directory + "/grastate.dat", serialize(agent::database::SavedState{position}));
  return position;
}

void GaleraModel::replace_histories(const std::string& uuid) {
  for (const auto& component : components_) {
    if (component->uuid != uuid) replaced_.insert(component->uuid);
  }
  // An earlier restore may not have started its copy yet.
  for (const auto& [old, seqno] : acknowledged_) replaced_.insert(old);
  acknowledged_ = {{uuid, 1}};
  for (auto& [node, db] : members_) db.cache_start = 0;
  ++changes_;
}

}  // namespace skep::sim
