// `skep resync`: replaces a member's data with a copy from a donor.
//
// The member stops first, which fixes its position, so that the next step can check that the donor
// has all of its transactions. Without its data directory, it then gets a full copy (SST) from
// Galera. The old data is set aside, not overwritten, because it may have rows that no other member
// has. Only --discard-old-data deletes it.

#include "coordinator/policy/recovery/resync.h"

#include "common/explanation.h"
#include "common/reasons/operations.h"
#include "coordinator/operations/definitions.h"
#include "coordinator/operations/targets.h"

namespace skep::coordinator::operations {

Result<Plan> plan(const PolicyInput& input, const ResyncParams& params) {
  RETURN_IF_ERROR(require_running_cluster(input));
  RETURN_IF_ERROR(rolling_order(input, {params.node}));
  const NodeState& node = *input.fleet.find(params.node);
  const NodeState* donor = input.fleet.find(params.donor);
  if (donor == nullptr) return unknown_node_error(params.donor);
  if (node.arbitrator || donor->arbitrator || donor == &node)
    return refusal(Reason::NoResyncDonor, "a resync needs two different nodes that hold data");
  RETURN_IF_ERROR(check_resync_space(node, *donor, params.discards));

  Plan result{.title = "Resync " + params.node.value + " from " + params.donor.value};
  if (input.state.has(fact::kCorruptTable.of(params.node))) result.title += ", for corrupt data";
  append_steps(
      result.steps, params.node,
      {StepKind::Reserve, StepKind::Drain, StepKind::Stop,
       params.discards ? StepKind::DiscardData : StepKind::SetDataAside, StepKind::CopyData});
  return result;
}

}  // namespace skep::coordinator::operations
