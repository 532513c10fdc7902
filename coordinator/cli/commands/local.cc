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
#include "coordinator/model/json_output.h"
#include "coordinator/providers/local/driver.h"
#include "coordinator/providers/local/record.h"
#include "coordinator/store/identity.h"

namespace skep::coordinator {
namespace {

/// Checks that the provider is local and that `node`, unless empty, exists. Then calls `action`.
int with_local_context(const Invocation& invocation, const std::string& node,
                       const std::function<int(const ClusterContext&)>& action) {
  auto loaded = load_context(invocation);
  if (const int* status = std::get_if<int>(&loaded)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  if (context.config.provider != ProviderKind::Local) {
    return fail(invocation, context.config.cluster, Exit::Usage,
                "`skep local` requires the local provider, but " + context.file + " uses " +
                    to_string(context.config.provider));
  }
  if (!node.empty()) {
    if (const auto known = context.node(node); !known) {
      return fail(invocation, context.config.cluster, known.error());
    }
  }
  return action(context);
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
  auto ledger = open_ledger(context);
  if (!ledger) return std::move(ledger).error();
  SystemRandom random;
  auto known = load_or_create_identity(**ledger, random);
  if (!known) return std::move(known).error();
  return known->cluster;
}

/// Returns the saved subnet and registry, or empty values if there are none yet.
ProviderEnvironment read_local_environment(const ClusterContext& context) {
  const auto known = local::load_environment(local::StatePaths{context.state_dir});
  if (!known || !*known) return {};
  const local::EnvironmentRecord& environment = **known;
  return {.private_subnet = environment.subnet,
          .registry = local::host_address_for_machines(environment) + ":" +
                      std::to_string(environment.registry_port)};
}

}  // namespace

int run_command(const Invocation& invocation, const LocalListOptions& /*options*/) {
  return with_local_context(invocation, "", [&](const ClusterContext& context) {
    const auto machines = make_local(context, ClusterId{})->describe();
    if (!machines) return fail(invocation, context.config.cluster, machines.error());
    if (invocation.json) {
      print_json(machines_json(context.config.cluster, SystemClock().now().utc,
                               read_local_environment(context), *machines));
    } else {
      print(machines_text(*machines));
    }
    return 0;
  });
}

int run_command(const Invocation& invocation, const LocalConsoleOptions& options) {
  return with_local_context(invocation, options.node, [&](const ClusterContext& context) {
    const auto attached = make_local(context, ClusterId{})->console(NodeId(options.node));
    return attached ? 0 : fail(invocation, context.config.cluster, attached.error());
  });
}

int run_command(const Invocation& invocation, const LocalCutOptions& options) {
  return with_local_context(invocation, options.node, [&](const ClusterContext& context) {
    const auto cut = make_local(context, ClusterId{})->power_off(NodeId(options.node));
    if (!cut) return fail(invocation, context.config.cluster, cut.error());
    return print_local_result(invocation, context, options.node,
                              "Cut the power to " + options.node + ". Run `skep local start " +
                                  options.node + "` to power it on.");
  });
}

int run_command(const Invocation& invocation, const LocalStartOptions& options) {
  return with_local_context(invocation, options.node, [&](const ClusterContext& context) {
    const auto cluster = ensure_cluster_id(context);
    if (!cluster) return fail(invocation, context.config.cluster, cluster.error());
    const auto provider = make_local(context, *cluster);
    if (auto environment = provider->prepare(); !environment) {
      return fail(invocation, context.config.cluster, environment.error());
    }
    const auto machine = provider->order(NodeId(options.node));
    if (!machine) return fail(invocation, context.config.cluster, machine.error());
    return print_local_result(invocation, context, options.node,
                              "Powered on " + options.node + ".");
  });
}

int run_command(const Invocation& invocation, const LocalDestroyOptions& /*options*/) {
  return with_local_context(invocation, "", [&](const ClusterContext& context) {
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
    if (const auto destroyed = make_local(context, ClusterId{})->destroy_all(); !destroyed) {
      return fail(invocation, cluster, destroyed.error(), {"skep local destroy"});
    }
    // A ledger that remembered the deleted data would refuse to bootstrap a new cluster.
    std::filesystem::remove_all(context.state_dir, ec);
    return print_local_result(invocation, context, "",
                              "Destroyed the machines and the state of cluster " + cluster + ".");
  });
}

}  // namespace skep::coordinator
