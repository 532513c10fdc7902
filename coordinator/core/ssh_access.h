// Tests SSH to nodes whose agents are online, for an operation that is about to depend on it. A
// failure is only stored in NodeState::ssh_access, and does not affect the node otherwise.

#pragma once

#include "coordinator/core/run_state.h"

namespace skep::coordinator {

/// While `wanted`, emits CheckSsh for each machine until it has succeeded. Otherwise forgets the
/// results.
void check_ssh_access(RunState& run, bool wanted);

void on_ssh_access_checked(NodeState& node, const Result<void>& result, Tick now);

}  // namespace skep::coordinator
