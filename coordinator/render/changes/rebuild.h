// The announcement of `skep rebuild`. Pure.

#pragma once

#include <string>
#include <vector>

#include "common/ids.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/model/view/view.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {

/// The names of what a node's Docker has besides Skep's own containers.
struct Workloads {
  NodeId node;
  std::vector<std::string> containers{};
  std::vector<std::string> volumes{};
  std::vector<std::string> services{};  // Each manager lists those of the whole swarm.
  std::string error{};                  // If set, why the lists may be incomplete.

  bool is_certainly_empty() const {
    return containers.empty() && volumes.empty() && services.empty() && error.empty();
  }
};

struct RebuildPlan {
  std::vector<std::string> changes{};  // "swarm: classic -> native"
  std::vector<Workloads> lost{};       // One for each node.
  bool resumes = false;                // An earlier rebuild is finished instead. The rest is empty.
};

std::string rebuild_plan_text(const RebuildPlan& plan, const std::string& cluster,
                              const Style& style);

/// Returns the member "plan" of packaging/schema/rebuild.json.
/// `result` is null after a dry run.
void rebuild_fields(Fields& f, const RebuildPlan& plan, const View* result, int exit_code);

}  // namespace skep::coordinator
