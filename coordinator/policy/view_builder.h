// Builds the View, from which all status output is derived.

#pragma once

#include <vector>

#include "coordinator/model/policy_input.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

/// Returns the stage to display. It is `serving` only while the health samples confirm that.
protocol::Stage displayed_stage(const PolicyInput& input, const NodeState& node);

/// `events` are those of this run, timed by the monotonic clock from `started`. The core adds the
/// verdicts and the outcome of the run.
View build_view(const PolicyInput& input, const std::vector<LedgerEvent>& events,
                const Now& started);

}  // namespace skep::coordinator
