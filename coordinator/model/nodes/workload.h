// Reads the workload in a node's latest health sample.

#pragma once

#include <optional>

#include "common/time.h"
#include "coordinator/model/nodes/fleet.h"

namespace skep::coordinator {

/// Returns null unless the agent is online and MariaDB has recently answered it.
const protocol::Workload* current_workload(const NodeState& node);

/// Returns how long the recent writes would take to fill the gcache, up to kMaxIstWindow. Returns
/// nullopt if their rate is not known yet.
std::optional<Duration> ist_window(const protocol::Workload& workload);

}  // namespace skep::coordinator
