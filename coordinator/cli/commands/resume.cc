// skep resume: ends maintenance mode and reconciles the nodes.

#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/terminal.h"

namespace skep::coordinator {

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const ResumeOptions& options) {
  ASSIGN_OR_RETURN(const auto nodes, with_fix(select_nodes(invocation, context, options.nodes),
                                              {"skep resume NODE", "skep resume --all"}));
  ASSIGN_OR_RETURN(const auto result, run_change(invocation, context, UpRequest{.resume = nodes}));
  return print_up_result(invocation, result);
}

}  // namespace skep::coordinator
