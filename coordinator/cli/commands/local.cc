// skep local list|console|cut|start|destroy: the playground's machines.  No coordinator; only
// destroy locks.

#include <algorithm>
#include <filesystem>
#include <functional>
#include <nlohmann/json.hpp>

#include "common/json.h"
#include "common/random.h"
#include "common/reason.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/cluster_context.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/provider_factory.h"
#include "coordinator/cli/render/lists.h"
#include "coordinator/cli/state_directory.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/model/json_output.h"
#include "coordinator/providers/local/machines.h"
#include "coordinator/providers/local/record.h"
#include "coordinator/store/identity.h"

namespace skep::coordinator {
namespace {

/// Checks that the provider is local and that `node`, unless empty, exists. Then calls `act`.
int at_local(const Invocation& invocation, const std::string& node,
             const std::function<int(const ClusterContext&)>& act) {
  auto opened = load_context(invocation);
  if (const int* status = std::get_if<int>(&opened)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(opened);
  if (context.config.provider != ProviderKind::Local) {
    return fail(invocation, context.config.cluster, Exit::Usage,
                context.file + " has provider " + name(context.config.provider) +
                    ": `skep local` is for machines that Skep makes on this computer");
  }
  if (!node.empty()) {
    if (const auto known = context.node(node); !known) {
      return fail(invocation, context.config.cluster, known.error());
    }
  }
  return act(context);
}

int done(const Invocation& invocation, const ClusterContext& context, const std::string& node,
         const std::string& words) {
  if (invocation.json) {
    Json document =
        json_envelope(invocation.command, context.config.cluster, SystemClock().now().utc);
    document["node"] = node;
    document["words"] = words;
    print_document(document);
  } else {
    print(words + "\n");
  }
  return 0;
}

/// Machines may be made before the first `up`: they carry the cluster's id from then on.
Result<ClusterId> id_of(const ClusterContext& context) {
  auto ledger = open_ledger(context);
  if (!ledger) return std::move(ledger).error();
  SystemRandom random;
  auto known = identity(**ledger, random);
  if (!known) return std::move(known).error();
  return known->cluster;
}

/// As far as it is on record; nothing is made.
Ground ground_of(const ClusterContext& context) {
  const auto known = local::load_ground(local::Folder{context.folder});
  if (!known || !*known) return {};
  const local::GroundRecord& ground = **known;
  return {.private_subnet = ground.subnet,
          .registry = local::depot_as_seen(ground) + ":" + std::to_string(ground.registry_port)};
}

}  // namespace

int run_command(const Invocation& invocation, const LocalListOptions& /*options*/) {
  return at_local(invocation, "", [&](const ClusterContext& context) {
    const auto machines = make_local(context, ClusterId{})->describe();
    if (!machines) return fail(invocation, context.config.cluster, machines.error());
    if (invocation.json) {
      print_document(machines_document(context.config.cluster, SystemClock().now().utc,
                                       ground_of(context), *machines));
    } else {
      print(machines_text(*machines));
    }
    return 0;
  });
}

int run_command(const Invocation& invocation, const LocalConsoleOptions& options) {
  return at_local(invocation, options.node, [&](const ClusterContext& context) {
    const auto joined = make_local(context, ClusterId{})->console(NodeId(options.node));
    return joined ? 0 : fail(invocation, context.config.cluster, joined.error());
  });
}

int run_command(const Invocation& invocation, const LocalCutOptions& options) {
  return at_local(invocation, options.node, [&](const ClusterContext& context) {
    const auto cut = make_local(context, ClusterId{})->cut(NodeId(options.node));
    if (!cut) return fail(invocation, context.config.cluster, cut.error());
    return done(invocation, context, options.node,
                options.node +
                    " has no power any more.  next: skep status --watch · skep local start " +
                    options.node);
  });
}

int run_command(const Invocation& invocation, const LocalStartOptions& options) {
  return at_local(invocation, options.node, [&](const ClusterContext& context) {
    const auto cluster = id_of(context);
    if (!cluster) return fail(invocation, context.config.cluster, cluster.error());
    const auto provider = make_local(context, *cluster);
    if (auto ground = provider->prepare(); !ground) {
      return fail(invocation, context.config.cluster, ground.error());
    }
    const auto machine = provider->order(NodeId(options.node));
    if (!machine) return fail(invocation, context.config.cluster, machine.error());
    return done(invocation, context, options.node, options.node + " is on");
  });
}

int run_command(const Invocation& invocation, const LocalDestroyOptions& /*options*/) {
  return at_local(invocation, "", [&](const ClusterContext& context) {
    const std::string& cluster = context.config.cluster;
    std::error_code problem;
    if (!std::filesystem::exists(context.folder, problem))
      return done(invocation, context, "", "nothing stands here");
    if (!invocation.yes &&
        !typed("This destroys the machines of " + cluster + " with all their data.",
               "destroy " + cluster)) {
      return refuse(invocation, cluster, Reason::ConfirmationRequired,
                    "not confirmed; nothing was changed", {"skep local destroy --yes"});
    }
    auto taken = take_seat(invocation, context);
    if (const int* status = std::get_if<int>(&taken)) return *status;
    if (const auto gone = make_local(context, ClusterId{})->destroy_all(); !gone) {
      return fail(invocation, cluster, gone.error(), {"skep local destroy"});
    }
    // A ledger that remembered data which is gone would refuse to seed anew.
    std::filesystem::remove_all(context.folder, problem);
    return done(invocation, context, "",
                "the machines of " + cluster + " are gone, and what was known of them");
  });
}

}  // namespace skep::coordinator
