// `skep disk give`: allows a node to erase and use a disk.

#include "coordinator/operations/definitions.h"
#include "coordinator/operations/targets.h"

namespace skep::coordinator::operations {

Result<Plan> plan(const PolicyInput& input, const GiveDiskParams& params) {
  if (input.fleet.find(params.node) == nullptr) return unknown_node_error(params.node);
  return Plan{.title = "Give disk " + params.disk + " to " + params.node.value,
              .steps = {{StepKind::GrantDisk, params.node}},
              .is_repair = true};
}

}  // namespace skep::coordinator::operations
