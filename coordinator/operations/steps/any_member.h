// For steps whose work needs only replicated data, so that it can outlive their node.

#pragma once

#include <optional>

#include "coordinator/operations/step.h"
#include "protocol/spec/task.h"

namespace skep::coordinator::operations {

/// Returns whether the node has a member that is serving, and an agent that is not paused.
bool can_run_task(const PolicyInput& input, const NodeState& node);

/// Returns Reassign if the step's node cannot do the work and another member can. A node that
/// already has the task gets a short time to recover, because the other one has to start over.
/// The first node may still be working, so the two tasks must tolerate that (agent/tasks/fence.h).
std::optional<Outcome> reassign_if_lost(const StepInput& input);

/// Runs `task` until it has succeeded on some member. Returns Blocked for a while after each
/// failure, and then tries the next member. Returns Failed only for the reason `fatal`.
Outcome run_on_any_member(const StepInput& input, protocol::TaskSpec task, ReasonCode fatal = {});

/// Like run_task(), for work that only the step's own member can do. Also fails if that member has
/// dropped out of the cluster, because a frozen server would keep the task waiting for days.
Outcome run_on_own_member(const StepInput& input, protocol::TaskSpec task, Duration timeout);

}  // namespace skep::coordinator::operations
