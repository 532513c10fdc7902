#include "coordinator/policy/positions.h"

#include "coordinator/policy/divergence.h"

namespace skep::coordinator {

Census census_of(const NodeState& node) {
  Census census{.node = node.name};
  const protocol::PositionFindings& found = node.position_findings();
  if (node.phase != Phase::Speaking) {
    census.absent = state_in_words(node);
    return census;
  }
  if (!node.stands(protocol::reconciler::kPosition) || found.data == DataState::Unknown) {
    census.absent = node.name.value + " has yet to look at its data";
    return census;
  }
  census.data = found.data;
  census.foreign = found.foreign;
  census.running = found.running;
  census.unsure = found.interrupted_ddl;
  census.promised = found.epoch;
  census.ahead_of = found.ahead_of;
  census.position = found.position.value_or(Position{.uuid = std::string(kZeroUuid)});
  if (node.health) {
    const protocol::GaleraSample& sample = node.health->galera;
    census.running = census.running || sample.container_running;
    census.primary =
        sample.answered && sample.cluster_status == "Primary" && sample.state == "Synced";
    census.uuid = sample.state_uuid;
  }
  return census;
}

Census census_of(const Record& record, const NodeState& node) {
  Census census = census_of(node);
  census.left_out = record.has(fact::kExcluded.of(node.name));
  census.anew = joins_anew(record, node.name);
  return census;
}

}  // namespace skep::coordinator
