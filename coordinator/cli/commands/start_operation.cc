// skep restart, and any other command whose options are simply the parameters of an operation.

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/operation_client.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/embedded/cluster_reader.h"
#include "coordinator/policy/maintenance/zone_risk.h"
#include "coordinator/policy/recovery/resync.h"

namespace skep::coordinator {
namespace {

void warn_about_zones(const ClusterContext& context, const NodeId& node) {
  if (const std::string risk = describe_zone_risk(context.roster, node); !risk.empty())
    print_stderr("While " + node.value + " is stopped, " + risk + ".\n");
}

/// Resolves node names and asks for confirmation, if the kind of operation needs either.
template <typename Params>
Result<void> prepare_operation(const Invocation&, const ClusterContext&, Params&) {
  return {};
}

Result<void> prepare_operation(const Invocation& invocation, const ClusterContext& context,
                               RestartParams& params) {
  const std::string& cluster = context.config.cluster;
  for (NodeId& name : params.nodes) {
    ASSIGN_OR_RETURN(const auto node, context.node(name.value));
    name = node.name;
  }
  for (const NodeConfig& node : context.roster) {
    if (params.nodes.empty() || std::ranges::count(params.nodes, node.name) > 0)
      warn_about_zones(context, node.name);
  }
  if (context.roster.size() > 1) return {};
  print_stderr("Cluster " + cluster + " has only one member, so a restart means downtime.\n");
  if (invocation.yes || prompt_for_phrase("All clients will be disconnected.", cluster)) return {};
  return not_confirmed(cluster, "--yes");
}

Result<void> prepare_operation(const Invocation&, const ClusterContext& context,
                               EjectParams& params) {
  ASSIGN_OR_RETURN(const auto node, context.node(params.node.value));
  params.node = node.name;
  warn_about_zones(context, node.name);
  return {};
}

Result<void> prepare_operation(const Invocation&, const ClusterContext& context,
                               SwitchoverParams& params) {
  if (!params.node.empty()) {
    ASSIGN_OR_RETURN(const auto node, context.node(params.node.value));
    params.node = node.name;
  }
  ASSIGN_OR_RETURN(const auto view, read_view(context));
  ASSIGN_OR_RETURN(const auto target, avoid_differing_writer(view, params.node));
  params.node = target;
  return {};
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const StartOperationOptions& options) {
  OperationParams params = options.params;
  RETURN_IF_ERROR(std::visit(
      [&](auto& typed) { return prepare_operation(invocation, context, typed); }, params));
  const bool detach = std::holds_alternative<EjectParams>(params);
  return run_operation(invocation, context, {.operation = std::move(params), .detach = detach});
}

}  // namespace skep::coordinator
