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

int run_command(const Invocation& invocation, const PauseOptions& options) {
  auto loaded = load_context(invocation);
  if (const int* status = std::get_if<int>(&loaded)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  const std::string& cluster = context.config.cluster;
  const auto nodes = select_nodes(invocation, context, options.nodes);
  if (!nodes)
    return fail(invocation, cluster, nodes.error(), {"skep pause NODE", "skep pause --all"});
  const auto result = run_change(invocation, context, PauseRequest{.nodes = *nodes});
  if (const int* status = std::get_if<int>(&result)) return *status;
  const View& view = std::get<ChangeResult>(result).view;
  if (view.error) return fail(invocation, cluster, *view.error, {"skep status"});
  if (invocation.json) {
    print_json(status_json(view));
  } else {
    print(paused_text(*nodes));
  }
  return exit_status(view, true);
}

}  // namespace skep::coordinator
