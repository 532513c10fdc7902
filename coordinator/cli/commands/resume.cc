// skep resume: ends maintenance mode and reconciles the nodes.

#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/terminal.h"

namespace skep::coordinator {

int run_command(const Invocation& invocation, const ResumeOptions& options) {
  auto opened = load_context(invocation);
  if (const int* status = std::get_if<int>(&opened)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(opened);
  const std::string& cluster = context.config.cluster;
  const auto nodes = select_nodes(invocation, context, options.nodes);
  if (!nodes)
    return fail(invocation, cluster, nodes.error(), {"skep resume NODE", "skep resume --all"});
  const auto ended = change(invocation, context, Request{.aim = Aim::Up, .resume = *nodes});
  if (const int* status = std::get_if<int>(&ended)) return *status;
  return told_up(invocation, std::get<Changed>(ended));
}

}  // namespace skep::coordinator
