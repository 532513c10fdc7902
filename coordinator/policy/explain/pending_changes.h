// The part of `skep plan` that follows from the state of the nodes. See also setting_changes.h.

#pragma once

#include <string>
#include <vector>

#include "coordinator/model/policy_input.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

/// Returns what `skep up` would do, in order. Nodes that need the same action share a line. Those
/// that are already serving are listed in one PlanAction::Keep line, which has no detail.
std::vector<PlanLine> pending_changes(const PolicyInput& input);

/// Adds to `view.plan` the nodes that `desired` adds or deletes. The service's view lacks them,
/// because it follows the skep.yaml of the last `skep up`.
void add_node_changes(const Config& desired, View& view);

/// Adds to `view.plan` the agents that `skep up` would replace with `version`, and what the new
/// ones do differently without being told by a setting. Does nothing if `version` is empty.
void add_agent_upgrades(const std::string& version, View& view);

}  // namespace skep::coordinator
