// skep pause and resume: put nodes into maintenance mode, and take them out of it.

#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/model/ledger/cluster_state.h"
#include "coordinator/render/status/status.h"

namespace skep::coordinator {
namespace {

Result<std::vector<NodeId>> select_nodes(const Invocation& invocation,
                                         const ClusterContext& context,
                                         const NodeSelection& selection) {
  const std::string command = "skep " + invocation.command;
  const std::vector<std::string> fix{command + " NODE", command + " --all"};
  if (selection.all == !selection.names.empty())
    return with_fix({Code::Invalid, "`" + command + "` requires either node names or --all"}, fix);
  if (!selection.all) return with_fix(context.machines(selection.names), fix);
  std::vector<NodeId> nodes;
  for (const NodeConfig& node : context.roster) nodes.push_back(node.name);
  return nodes;
}

std::string paused_text(const std::vector<NodeId>& nodes) {
  const std::string names = join_names(nodes);
  return "Paused " + names +
         ".\n"
         "Skep monitors a paused node, but does not restart, repair, upgrade or alert on it.\n"
         "While a paused node is not serving, Skep disrupts no other node.\n" +
         next_steps({"skep resume " + names});
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const PauseOptions& options) {
  ASSIGN_OR_RETURN(const auto nodes, select_nodes(invocation, context, options.nodes));
  ASSIGN_OR_RETURN(const auto result,
                   run_change(invocation, context, PauseRequest{.nodes = nodes}));
  const View& view = result.view;
  if (view.error) return with_fix(*view.error, {"skep status"});
  return print_result(invocation, render_json(status_fields, view), paused_text(nodes),
                      exit_status(view, true));
}

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const ResumeOptions& options) {
  ASSIGN_OR_RETURN(const auto nodes, select_nodes(invocation, context, options.nodes));
  ASSIGN_OR_RETURN(const auto result, run_change(invocation, context, UpRequest{.resume = nodes}));
  return print_up_result(invocation, result);
}

}  // namespace skep::coordinator
