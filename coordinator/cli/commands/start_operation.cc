// skep restart, and any other command whose options are simply the parameters of an operation.

#include <optional>
#include <utility>
#include <vector>

#include "common/explanation.h"
#include "common/reasons/clients.h"
#include "coordinator/cli/applied_config.h"
#include "coordinator/cli/cluster_reader.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/operation_client.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/model/view/status_summary.h"
#include "coordinator/policy/recovery/resync.h"

namespace skep::coordinator {
namespace {

/// Resolves node names and asks for confirmation, if the kind of operation needs either. Returns
/// the exit status if the operation must not start.
template <typename Params>
std::optional<int> prepare_operation(const Invocation&, const ClusterContext&, Params&) {
  return std::nullopt;
}

std::optional<int> prepare_operation(const Invocation& invocation, const ClusterContext& context,
                                     RestartParams& params) {
  const std::string& cluster = context.config.cluster;
  for (NodeId& name : params.nodes) {
    const auto node = context.node(name.value);
    if (!node) return fail(invocation, cluster, node.error());
    name = node->name;
  }
  if (context.roster.size() > 1) return std::nullopt;
  print_stderr("Cluster " + cluster + " has only one member, so a restart means downtime.\n");
  if (invocation.yes || prompt_for_phrase("All clients will be disconnected.", cluster))
    return std::nullopt;
  return refuse_unconfirmed(invocation, cluster, "--yes");
}

/// Returns `requested`, or refuses if its data differs from the other members'. An empty ID leaves
/// the choice to the operation, which cannot see health conditions. It is resolved if needed.
Result<NodeId> avoid_differing_members(const View& view, const NodeId& requested) {
  std::vector<NodeId> differing;
  NodeId alternative;
  for (const NodeView& node : view.nodes) {
    if (requested.empty() ? node.name == view.writer : node.name != requested) continue;
    if (is_known_to_differ(node)) {
      differing.push_back(node.name);
    } else if (alternative.empty() && !node.arbitrator && serves_clients(node)) {
      alternative = node.name;
    }
  }
  if (differing.empty()) return requested;
  if (!alternative.empty()) return alternative;
  return refusal(Reason::CannotBeWriter,
                 "a member whose data differs cannot become the writer. Nothing was changed",
                 {.evidence = {"known to differ: " + join_names(differing)},
                  .fix = {"skep why " + differing.front().value}});
}

std::optional<int> prepare_operation(const Invocation& invocation, const ClusterContext& context,
                                     SwitchoverParams& params) {
  const std::string& cluster = context.config.cluster;
  if (!params.node.empty()) {
    const auto node = context.node(params.node.value);
    if (!node) return fail(invocation, cluster, node.error());
    params.node = node->name;
  }
  const auto view = read_view(context);
  if (!view) return fail(invocation, cluster, view.error());
  const auto target = avoid_differing_members(*view, params.node);
  if (!target) return fail(invocation, cluster, target.error());
  params.node = *target;
  return std::nullopt;
}

}  // namespace

int run_command(const Invocation& invocation, const StartOperationOptions& options) {
  auto loaded = load_applied_context(invocation);
  if (const int* status = std::get_if<int>(&loaded)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  OperationParams params = options.params;
  const auto status = std::visit(
      [&](auto& typed) { return prepare_operation(invocation, context, typed); }, params);
  return status ? *status : run_operation(invocation, context, {.operation = std::move(params)});
}

}  // namespace skep::coordinator
