// The view of a situation: what screens and JSON are made from.  Pure.

#pragma once

#include <vector>

#include "coordinator/model/policy_input.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

/// The stage as it is told: serving only while the member's health says so, too.
protocol::Stage displayed_stage(const PolicyInput& input, const NodeState& node);

/// `events` of this run since `began`, timed by ticks.  What only the core knows (failed,
/// interrupted) is left to it.
View build_view(const PolicyInput& input, const std::vector<LedgerEvent>& events, const Now& started);

}  // namespace skep::coordinator
