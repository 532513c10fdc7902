// skep pause: puts nodes into maintenance mode.

#include <nlohmann/json.hpp>

#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/render/status/status.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/model/ledger/cluster_state.h"

namespace skep::coordinator {
namespace {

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
  ASSIGN_OR_RETURN(const auto nodes, with_fix(select_nodes(invocation, context, options.nodes),
                                              {"skep pause NODE", "skep pause --all"}));
  ASSIGN_OR_RETURN(const auto result,
                   run_change(invocation, context, PauseRequest{.nodes = nodes}));
  const View& view = result.view;
  if (view.error) return with_fix(*view.error, {"skep status"});
  return print_result(invocation, status_json(view), paused_text(nodes), exit_status(view, true));
}

}  // namespace skep::coordinator
