// Tools: programs of the host, run with an argument vector and a deadline.

#pragma once

#include <atomic>

#include "agent/effects/effect.h"
#include "agent/runtime/executor.h"

namespace skep::agent::executor {

Result<ToolResult> run_tool(const RunTool& tool, const std::atomic<bool>& cancel,
                           const ProgressCallback& progress);

}  // namespace skep::agent::executor
