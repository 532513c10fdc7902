// Runs host programs such as apt-get and mkfs.

#pragma once

#include <atomic>

#include "agent/effects/effect.h"
#include "agent/runtime/executor.h"

namespace skep::agent::executor {

/// Runs the program in a new session and passes each line of output to `progress`. A nonzero exit
/// status is not an error. Fails like run() in common/processes.h.
Result<ToolResult> run_tool(const RunTool& tool, const std::atomic<bool>& cancel,
                            const ProgressCallback& progress);

}  // namespace skep::agent::executor
