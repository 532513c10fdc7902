// `skep resync`: replaces a member's data with a copy from a donor, and keeps the old data.

#include "coordinator/policy/recovery/resync.h"

#include "common/explanation.h"
#include "coordinator/operations/definitions.h"
#include "coordinator/operations/targets.h"

namespace skep::coordinator::operations {

Result<Plan> plan(const PolicyInput& input, const ResyncParams& params) {
  if (auto running = require_running_cluster(input); !running) return std::move(running).error();
  if (auto known = rolling_order(input, {params.node}); !known) return std::move(known).error();
  const NodeState& node = *input.fleet.find(params.node);
  const NodeState* donor = input.fleet.find(params.donor);
  if (donor == nullptr) return unknown_node_error(params.donor);
  if (node.arbitrator || donor->arbitrator || donor == &node)
    return refusal(Reason::NoResyncDonor, "a resync needs two different nodes that hold data");
  if (auto fits = check_resync_space(node, *donor); !fits) return std::move(fits).error();

  Plan result{.title = "Resync " + params.node.value + " from " + params.donor.value};
  append_steps(result.steps, params.node,
               {StepKind::Reserve, StepKind::Drain, StepKind::Stop, StepKind::SetDataAside,
                StepKind::CopyData});
  return result;
}

}  // namespace skep::coordinator::operations
