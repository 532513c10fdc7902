#include "agent/runtime/executor/tools.h"

#include "common/processes.h"

namespace skep::agent::executor {

Result<ToolResult> run_tool(const RunTool& tool, const std::atomic<bool>& cancel,
                            const ProgressCallback& progress) {
  Command command;
  command.argv = tool.argv;
  command.input = tool.input;
  command.environment = tool.environment;
  command.timeout = tool.timeout;
  command.idle_timeout = tool.idle_timeout;
  command.cancel = &cancel;
  command.on_line = progress;
  command.new_session = true;
  ASSIGN_OR_RETURN(auto result, run(command));
  return ToolResult{result.status, std::move(result.out), std::move(result.err)};
}

}  // namespace skep::agent::executor
