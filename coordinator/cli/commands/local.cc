// skep local: manages test machines on this computer. Only `destroy` takes the coordinator lock.

#include <algorithm>
#include <filesystem>
#include <functional>

#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/cluster/provider_factory.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/providers/machine_control.h"
#include "coordinator/render/lists.h"
#include "coordinator/render/results.h"

namespace skep::coordinator {
namespace {

/// Returns a provider that has a machine_control().
Result<std::unique_ptr<Provider>> make_local_provider(const ClusterContext& context) {
  if (context.config.capabilities.on_this_computer) return make_provider(context);
  return Error{Code::Invalid, "`skep local` requires the local provider, but " + context.file +
                                  " uses " + context.config.provider};
}

/// A replaced machine that is kept goes by its own name, even if that is also its node's.
Result<NodeConfig> find_local_machine(const ClusterContext& context, const std::string& name) {
  if (is_kept_machine(context, name)) return NodeConfig{.name = NodeId(name)};
  return context.node(name);
}

int print_local_result(const Invocation& invocation, const ClusterContext& context,
                       const std::string& node, const std::string& message) {
  return print_result(
      invocation,
      command_json(invocation, context.config.cluster, local_machine_fields, node, message),
      message + "\n");
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const LocalListOptions& /*options*/) {
  ASSIGN_OR_RETURN(const auto local, make_local_provider(context));
  ASSIGN_OR_RETURN(const auto machines, local->machine_control()->list());
  return print_result(invocation,
                      command_json(invocation, context.config.cluster, machines_fields,
                                   local->machine_control()->saved_environment(), machines),
                      machines_text(machines));
}

Result<int> execute(const Invocation&, const ClusterContext& context,
                    const LocalConsoleOptions& options) {
  ASSIGN_OR_RETURN(const auto local, make_local_provider(context));
  ASSIGN_OR_RETURN(const auto node, find_local_machine(context, options.node));
  RETURN_IF_ERROR(local->machine_control()->console(node.name));
  return 0;
}

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const LocalCutOptions& options) {
  ASSIGN_OR_RETURN(const auto local, make_local_provider(context));
  ASSIGN_OR_RETURN(const auto node, find_local_machine(context, options.node));
  RETURN_IF_ERROR(local->power_off(node.name));
  return print_local_result(invocation, context, options.node,
                            "Cut the power to " + options.node + ". Run `skep local start " +
                                options.node + "` to power it on.");
}

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const LocalStartOptions& options) {
  ASSIGN_OR_RETURN(const auto local, make_local_provider(context));
  ASSIGN_OR_RETURN(const auto node, find_local_machine(context, options.node));
  ASSIGN_OR_RETURN(const auto cluster, ensure_cluster_id(context));
  ASSIGN_OR_RETURN(const auto provider, make_provider(context, cluster));
  RETURN_IF_ERROR(provider->prepare());
  RETURN_IF_ERROR(provider->order(node, ""));
  return print_local_result(invocation, context, options.node, "Powered on " + options.node + ".");
}

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const LocalDestroyOptions& /*options*/) {
  ASSIGN_OR_RETURN(const auto local, make_local_provider(context));
  const std::string& cluster = context.config.cluster;
  std::error_code ec;
  if (!std::filesystem::exists(context.state_dir, ec))
    return print_local_result(invocation, context, "", "There are no machines to destroy.");
  if (!invocation.yes &&
      !prompt_for_phrase("This destroys the machines of " + cluster + " with all their data.",
                         "destroy " + cluster)) {
    return not_confirmed(cluster, "--yes");
  }
  ASSIGN_OR_RETURN(const auto lock, acquire_lock(invocation, context));
  RETURN_IF_ERROR(with_fix(local->machine_control()->destroy_all(), {"skep local destroy"}));
  // A ledger that remembered the deleted data would refuse to bootstrap a new cluster.
  std::filesystem::remove_all(context.state_dir, ec);
  std::string message = "Destroyed the machines and the state of cluster " + cluster + ".";
  if (std::filesystem::exists(backup_directory(context.state_dir) + "/config", ec))
    message += " backups/ remains: run `skep restore` to use it, or delete it to start over.";
  return print_local_result(invocation, context, "", message);
}

}  // namespace skep::coordinator
