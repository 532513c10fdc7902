// Derives rates and ratios from the workload in a node's latest health sample.

#pragma once

#include <optional>

#include "coordinator/model/nodes/workload.h"
#include "coordinator/model/view/database_view.h"
#include "coordinator/model/view/verdict.h"

namespace skep::coordinator {

/// Returns nullopt if there is no current workload. `verdict` is the node's own.
std::optional<DatabaseView> build_database_view(const NodeState& node, const Verdict& verdict);

}  // namespace skep::coordinator
