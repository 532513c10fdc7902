// skep restart, and any other command whose options are simply the parameters of an operation.

#include <optional>
#include <utility>

#include "coordinator/cli/applied_config.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/operation_client.h"
#include "coordinator/cli/terminal.h"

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
