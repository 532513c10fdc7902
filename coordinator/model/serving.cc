#include "coordinator/model/serving.h"

#include <algorithm>

#include "coordinator/model/limits.h"

namespace skep::coordinator {

using namespace std::string_view_literals;

bool is_synced(const NodeState& node, const std::string& state_uuid) {
  if (node.phase != Phase::Online || !node.health || state_uuid.empty()) return false;
  const protocol::GaleraSample& sample = node.health->galera;
  return sample.answered && sample.cluster_status == "Primary"sv && sample.state == "Synced"sv &&
         sample.state_uuid == state_uuid;
}

bool holds_data(const NodeState& node, const std::string& state_uuid) {
  if (node.phase != Phase::Online || !node.health || state_uuid.empty()) return false;
  const protocol::GaleraSample& sample = node.health->galera;
  return sample.answered && sample.cluster_status == "Primary" && sample.state_uuid == state_uuid;
}

bool accepts_queries(const NodeState& node, const std::string& state_uuid) {
  if (node.phase != Phase::Online || !node.health || state_uuid.empty()) return false;
  const protocol::GaleraSample& sample = node.health->galera;
  return sample.answered && sample.ready && sample.cluster_status == "Primary" &&
         sample.state_uuid == state_uuid;
}

Membership membership(const Fleet& fleet, const std::string& state_uuid) {
  Membership members;
  for (const NodeState& node : fleet.nodes) {
    if (node.phase != Phase::Online || !node.health) continue;
    // One that recovers its position, or is apart from the others, makes their view no smaller.
    const protocol::GaleraSample& sample = node.health->galera;
    if (sample.answered && sample.cluster_status == "Primary") ++members.primary_count;
    if (is_synced(node, state_uuid)) {
      members.highest_seqno = std::max(members.highest_seqno, node.health->galera.last_committed);
    }
  }
  return members;
}

std::string describe_not_serving(const NodeState& node, const Membership& members,
                        const std::string& state_uuid) {
  if (node.phase != Phase::Online || !node.health) return "its agent is not heard";
  const protocol::GaleraSample& sample = node.health->galera;
  if (!sample.container_running) return "its database does not run";
  if (!sample.answered)
    return sample.phase == protocol::GaleraPhase::None ? "its database does not answer"
                                                       : describe_phase(sample);
  if (sample.cluster_status != "Primary") return "its component is " + sample.cluster_status;
  if (sample.state != "Synced") return "its member is " + sample.state;
  if (state_uuid.empty()) return "no state UUID is pinned yet";
  if (sample.state_uuid != state_uuid) {
    return "state UUID " + sample.state_uuid + " is not the pinned " + state_uuid;
  }
  if (!sample.ready) return "wsrep_ready is OFF";
  // Members that are not heard may well be in the view: more than counted is no fault.
  if (sample.size < members.primary_count) {
    return "size " + std::to_string(sample.size) + " of " + std::to_string(members.primary_count);
  }
  if (members.highest_seqno - sample.last_committed > kMaxServingLag) {
    return std::to_string(members.highest_seqno - sample.last_committed) + " write sets behind";
  }
  if (node.health->good_samples < kMinGoodSamples) return "seen well once, looks again";
  return {};
}

}  // namespace skep::coordinator
