#include "coordinator/model/nodes/serving.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "coordinator/model/limits.h"

namespace skep::coordinator {

using namespace std::string_view_literals;

namespace {

bool is_joined_arbitrator(const NodeState& node) {
  return node.arbitrator && node.phase == Phase::Online && node.health &&
         node.health->galera.container_running && node.health->galera.size > 0;
}

std::string describe_not_arbitrating(const NodeState& node, const Membership& members) {
  if (!node.health->galera.container_running) return "garbd is not running";
  if (!is_joined_arbitrator(node)) return "garbd has not joined the cluster";
  if (!is_arbitrating(node, members)) return "garbd is not in the view of the serving members";
  if (node.health->good_samples < kMinGoodSamples) return "waiting for a second healthy sample";
  return {};
}

}  // namespace

bool reports_member_down(const NodeState& node) {
  return node.phase == Phase::Online && node.health && !node.health->galera.container_running;
}

bool is_arbitrating(const NodeState& node, const Membership& members) {
  return is_joined_arbitrator(node) && members.arbitrators_seen >= members.arbitrators_joined;
}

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
  std::optional<std::uint32_t> seen;
  for (const NodeState& node : fleet.nodes) {
    if (node.phase != Phase::Online || !node.health) continue;
    // A member that is starting or partitioned is not expected in the others' view.
    const protocol::GaleraSample& sample = node.health->galera;
    if (sample.answered && sample.cluster_status == "Primary") ++members.primary_count;
    if (is_joined_arbitrator(node)) ++members.arbitrators_joined;
    if (accepts_queries(node, state_uuid))
      seen = std::min(seen.value_or(sample.arbitrators), sample.arbitrators);
    if (is_synced(node, state_uuid)) {
      members.highest_seqno = std::max(members.highest_seqno, node.health->galera.last_committed);
    }
  }
  members.arbitrators_seen = seen.value_or(0);
  return members;
}

bool is_lagging(const protocol::Health& health, const Membership& members) {
  const std::int64_t behind = members.highest_seqno - health.galera.last_committed;
  if (behind <= kMaxServingLag) return false;
  if (!health.workload || health.galera.load.receive_queue > kMaxServingLag) return true;
  // Members are probed seconds apart, in which time a busy cluster commits thousands of write sets.
  return std::cmp_greater(behind - kMaxServingLag, health.workload->recent.write_sets);
}

std::string describe_not_serving(const NodeState& node, const Membership& members,
                                 const std::string& state_uuid) {
  if (node.phase != Phase::Online || !node.health) return "the agent is not reporting";
  if (node.arbitrator) return describe_not_arbitrating(node, members);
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
  if (is_lagging(*node.health, members)) {
    return std::to_string(members.highest_seqno - sample.last_committed) + " write sets behind";
  }
  if (node.health->good_samples < kMinGoodSamples) return "waiting for a second healthy sample";
  return {};
}

}  // namespace skep::coordinator
