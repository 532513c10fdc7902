// skep local: manages test machines on this computer. Only `destroy` takes the coordinator lock.

#include <algorithm>
#include <filesystem>
#include <functional>
#include <nlohmann/json.hpp>

#include "common/json.h"
#include "common/random.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/cluster_context.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/provider_factory.h"
#include "coordinator/cli/render/lists.h"
#include "coordinator/cli/state_directory.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/providers/machine_control.h"
#include "coordinator/store/identity.h"

namespace skep::coordinator {
namespace {

struct LocalTarget {
  const ClusterContext& context;
  MachineControl& control;
  NodeConfig machine;  // The current machine of the node that the command names, if any.
};

/// Checks that the machines are on this computer, resolves `node` unless it is empty, and calls
/// `action`.
int with_local_target(const Invocation& invocation, const std::string& node,
                      const std::function<int(const LocalTarget&)>& action) {
  auto loaded = load_context(invocation);
  if (const int* status = std::get_if<int>(&loaded)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  if (!context.config.capabilities.on_this_computer) {
    return fail(invocation, context.config.cluster, Exit::Usage,
                "`skep local` requires the local provider, but " + context.file + " uses " +
                    context.config.provider);
  }
  const auto machine = node.empty() ? Result<NodeConfig>(NodeConfig{}) : context.node(node);
  if (!machine) return fail(invocation, context.config.cluster, machine.error());
  const auto provider = make_provider(context);
  if (!provider) return fail(invocation, context.config.cluster, provider.error());
  return action({context, *(*provider)->machine_control(), *machine});
}

int print_local_result(const Invocation& invocation, const ClusterContext& context,
                       const std::string& node, const std::string& message) {
  if (invocation.json) {
    Json document =
        json_envelope(invocation.command, context.config.cluster, SystemClock().now().utc);
    document["node"] = node;
    document["message"] = message;
    print_json(document);
  } else {
    print(message + "\n");
  }
  return 0;
}

/// Machines are labeled with the cluster ID, and may be created before the first `up`.
Result<ClusterId> ensure_cluster_id(const ClusterContext& context) {
  ASSIGN_OR_RETURN(auto ledger, open_ledger(context));
  SystemRandom random;
  ASSIGN_OR_RETURN(auto known, load_or_create_identity(*ledger, random));
  return known.cluster;
}

}  // namespace

int run_command(const Invocation& invocation, const LocalListOptions& /*options*/) {
  return with_local_target(invocation, "", [&](const LocalTarget& target) {
    const ClusterContext& context = target.context;
    const auto machines = target.control.list();
    if (!machines) return fail(invocation, context.config.cluster, machines.error());
    if (invocation.json) {
      print_json(machines_json(context.config.cluster, SystemClock().now().utc,
                               target.control.saved_environment(), *machines));
    } else {
      print(machines_text(*machines));
    }
    return 0;
  });
}

int run_command(const Invocation& invocation, const LocalConsoleOptions& options) {
  return with_local_target(invocation, options.node, [&](const LocalTarget& target) {
    const ClusterContext& context = target.context;
    const auto attached = target.control.console(target.machine.name);
    return attached ? 0 : fail(invocation, context.config.cluster, attached.error());
  });
}

int run_command(const Invocation& invocation, const LocalCutOptions& options) {
  return with_local_target(invocation, options.node, [&](const LocalTarget& target) {
    const ClusterContext& context = target.context;
    const auto cut = target.control.power_off(target.machine.name);
    if (!cut) return fail(invocation, context.config.cluster, cut.error());
    return print_local_result(invocation, context, options.node,
                              "Cut the power to " + options.node + ". Run `skep local start " +
                                  options.node + "` to power it on.");
  });
}

int run_command(const Invocation& invocation, const LocalStartOptions& options) {
  return with_local_target(invocation, options.node, [&](const LocalTarget& target) {
    const ClusterContext& context = target.context;
    const auto cluster = ensure_cluster_id(context);
    if (!cluster) return fail(invocation, context.config.cluster, cluster.error());
    const auto provider = make_provider(context, *cluster);
    if (!provider) return fail(invocation, context.config.cluster, provider.error());
    if (auto environment = (*provider)->prepare(); !environment) {
      return fail(invocation, context.config.cluster, environment.error());
    }
    const auto machine = (*provider)->order(target.machine, "");
    if (!machine) return fail(invocation, context.config.cluster, machine.error());
    return print_local_result(invocation, context, options.node,
                              "Powered on " + options.node + ".");
  });
}

int run_command(const Invocation& invocation, const LocalDestroyOptions& /*options*/) {
  return with_local_target(invocation, "", [&](const LocalTarget& target) {
    const ClusterContext& context = target.context;
    const std::string& cluster = context.config.cluster;
    std::error_code ec;
    if (!std::filesystem::exists(context.state_dir, ec))
      return print_local_result(invocation, context, "", "There are no machines to destroy.");
    if (!invocation.yes &&
        !prompt_for_phrase("This destroys the machines of " + cluster + " with all their data.",
                           "destroy " + cluster)) {
      return refuse_unconfirmed(invocation, cluster, "--yes");
    }
    auto acquired = acquire_lock(invocation, context);
    if (const int* status = std::get_if<int>(&acquired)) return *status;
    if (const auto destroyed = target.control.destroy_all(); !destroyed) {
      return fail(invocation, cluster, destroyed.error(), {"skep local destroy"});
    }
    // A ledger that remembered the deleted data would refuse to bootstrap a new cluster.
    std::filesystem::remove_all(context.state_dir, ec);
    std::string message = "Destroyed the machines and the state of cluster " + cluster + ".";
    if (std::filesystem::exists(backup_directory(context.state_dir) + "/config", ec))
      message += " backups/ remains: run `skep restore` to use it, or delete it to start over.";
    return print_local_result(invocation, context, "", message);
  });
}

}  // namespace skep::coordinator
