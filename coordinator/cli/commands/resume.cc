// skep resume: ends maintenance mode and reconciles the nodes.

#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/terminal.h"

namespace skep::coordinator {

int run_command(const Invocation& invocation, const ResumeOptions& options) {
  auto loaded = load_context(invocation);
  if (const int* status = std::get_if<int>(&loaded)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  const std::string& cluster = context.config.cluster;
  const auto nodes = select_nodes(invocation, context, options.nodes);
  if (!nodes)
    return fail(invocation, cluster, nodes.error(), {"skep resume NODE", "skep resume --all"});
  const auto result = run_change(invocation, context, UpRequest{.resume = *nodes});
  if (const int* status = std::get_if<int>(&result)) return *status;
  return print_up_result(invocation, std::get<ChangeResult>(result));
}

}  // namespace skep::coordinator
