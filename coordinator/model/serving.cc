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
    // A member that is starting or partitioned is not expected in the others' view.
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
  if (node.phase != Phase::Online || !node.health) return "the agent is not reporting";
  const protocol::GaleraSample& sample = node.health->galera;
  if (!sample.container_running) return "MariaDB is not running";
  if (!sample.answered)
    return sample.phase == protocol::GaleraPhase::None ? "MariaDB is not responding"
                                                       : describe_phase(sample);
  if (sample.cluster_status != "Primary") return "wsrep_cluster_status is " + sample.cluster_status;
  if (sample.state != "Synced") return "the Galera state is " + sample.state;
  if (state_uuid.empty()) return "the cluster UUID has not been recorded yet";
  if (sample.state_uuid != state_uuid) {
    return "state UUID " + sample.state_uuid + " differs from the cluster's " + state_uuid;
  }
  if (!sample.ready) return "wsrep_ready is OFF";
  // A larger view is fine: it may include members whose agents are offline.
  if (sample.size < members.primary_count) {
    return "the member sees only " + std::to_string(sample.size) + " of " +
           std::to_string(members.primary_count) + " members";
  }
  if (members.highest_seqno - sample.last_committed > kMaxServingLag) {
    return std::to_string(members.highest_seqno - sample.last_committed) + " write sets behind";
  }
  if (node.health->good_samples < kMinGoodSamples) return "waiting for a second healthy sample";
  return {};
}

}  // namespace skep::coordinator
