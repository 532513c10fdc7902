// Turns an agent's reports into the input for the choice of a bootstrap node (gate_bootstrap.h).
//
// A node that we know nothing current about must not look empty, because the bootstrap would then
// go ahead without its data. It is marked `unavailable`, which makes the bootstrap wait.

#include "coordinator/policy/bringup/positions.h"

#include "coordinator/policy/recovery/divergence.h"
#include "coordinator/policy/recovery/restore.h"

namespace skep::coordinator {

RecoveredPosition recovered_position(const NodeState& node) {
  RecoveredPosition recovered{.node = node.name, .arbitrator = node.arbitrator};
  const protocol::PositionFindings& found = node.position_findings();
  if (node.phase != Phase::Online) {
    recovered.unavailable = describe_node(node);
    return recovered;
  }
  if (!node.is_ready(protocol::reconciler::kPosition) || found.data == DataState::Unknown) {
    recovered.unavailable = node.name.value + " has not inspected its data directory yet";
    return recovered;
  }
  recovered.data = node.arbitrator ? DataState::Empty : found.data;
  recovered.foreign = found.foreign;
  recovered.running = found.running;
  recovered.interrupted_ddl = found.interrupted_ddl;
  recovered.inconsistent = found.inconsistent;
  recovered.promised_epoch = found.epoch;
  recovered.ahead_of = found.ahead_of;
  recovered.position = found.position.value_or(Position{.uuid = std::string(kZeroUuid)});
  if (node.health) {
    const protocol::GaleraSample& sample = node.health->galera;
    // The report and the sample are from different times. If either saw it run, assume it does.
    recovered.running = recovered.running || sample.container_running;
    recovered.primary =
        sample.answered && sample.cluster_status == "Primary" && sample.state == "Synced";
    recovered.uuid = sample.state_uuid;
  }
  return recovered;
}

RecoveredPosition recovered_position(const ClusterState& state, const NodeState& node) {
  RecoveredPosition recovered = recovered_position(node);
  recovered.excluded = state.has(fact::kExcluded.of(node.name));
  recovered.force_sst = needs_forced_sst(state, node.name);
  // The position report and the health sample can each be from before the data was set aside.
  // A restore has pinned a new UUID, so the old one is expected here. Wait, rather than refuse it
  // as another cluster's.
  const std::string& pinned = state.get(fact::kStateUuid);
  const bool shows_other_data =
      recovered.primary ? recovered.uuid != pinned
                        : recovered.position.usable() && recovered.position.uuid != pinned;
  const bool may_have_old_data =
      predates_restore(state, node.name) || awaits_restored_bootstrap(state);
  if (shows_other_data && may_have_old_data)
    recovered.unavailable = node.name.value + " has not set its old data aside yet";
  return recovered;
}

}  // namespace skep::coordinator
