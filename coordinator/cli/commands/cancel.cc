// skep cancel: cancels SoftLayer virtual servers.

#include <algorithm>

#include "common/reason.h"
#include "coordinator/cli/cancellation.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/cluster_reader.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/provider_factory.h"
#include "coordinator/cli/purchase.h"
#include "coordinator/cli/state_directory.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/model/cluster_state.h"
#include "coordinator/policy/removal.h"

namespace skep::coordinator {
namespace {

using softlayer::CancelTarget;

/// Returns the named nodes, or all that have a guest. They need not be in skep.yaml any more.
Result<std::vector<NodeId>> nodes_to_cancel(const CancelOptions& options,
                                            const ClusterContext& context,
                                            SoftLayerProvider& provider) {
  const std::vector<NodeId> purchased = provider.purchased_nodes();
  if (options.nodes.empty()) return purchased;
  std::vector<NodeId> nodes;
  for (const std::string& name : options.nodes) {
    const NodeId node(name);
    const bool known = std::ranges::find(purchased, node) != purchased.end();
    if (auto named = context.node(name); !named && !known) return std::move(named).error();
    nodes.push_back(node);
  }
  return nodes;
}

/// With the wrong credentials, Skep would forget a running guest and then order a duplicate.
std::optional<int> refuse_if_wrong_account(const Invocation& invocation,
                                           const ClusterContext& context,
                                           const std::vector<CancelTarget>& targets) {
  if (std::ranges::none_of(targets, &CancelTarget::gone)) return std::nullopt;
  const auto view = read_view(context);
  if (!view) return fail(invocation, context.config.cluster, view.error());
  const auto blocker = check_account(*view, targets);
  if (!blocker) return std::nullopt;
  return refuse(invocation, context.config.cluster, blocker->reason,
                blocker->message + "; nothing was cancelled", blocker->fix);
}

/// Refuses if the remaining nodes could lose transactions or quorum, and returns the exit status.
std::optional<int> refuse_if_unsafe(const Invocation& invocation, const ClusterContext& context,
                                    const std::vector<CancelTarget>& targets) {
  const std::string& cluster = context.config.cluster;
  const auto ledger = open_ledger_or_empty(context);
  if (!ledger) return fail(invocation, cluster, ledger.error());
  if (!(*ledger)->has(fact::kStateUuid)) return std::nullopt;  // There is no data yet.
  // During adoption, a node in use has no agent key in the ledger until its agent is reinstalled.
  const bool adopting = (*ledger)->has(fact::kAdoptionPending);
  std::vector<CancelTarget> in_use = targets;
  std::erase_if(in_use, [&](const CancelTarget& target) {
    return target.gone || (!adopting && !(*ledger)->has(fact::kAgentKey.of(target.node)));
  });
  if (in_use.empty()) return std::nullopt;
  const CancelTarget& first = in_use.front();
  if (const std::string& name = first.node.value; !context.node(name)) {
    return refuse(invocation, cluster, Reason::UnknownNode,
                  name + " is not in " + context.file +
                      ", so Skep cannot check that the other nodes have all of its data; nothing "
                      "was cancelled",
                  {"Add " + name + " to the file again.", retry_command(invocation)});
  }
  const auto view = read_view(context);
  if (!view) return fail(invocation, cluster, view.error());
  const bool excluded = (*ledger)->has(fact::kExcluded.of(first.node));
  auto blocker = check_removal(*view, first.node, first.guest.halted || excluded);
  if (!blocker && in_use.size() > 1) {
    blocker = RemovalRefusal{Reason::OneRemovalAtATime,
                             "only one node can be removed at a time",
                             {"skep cancel " + first.node.value}};
  }
  if (!blocker) return std::nullopt;
  return refuse(invocation, cluster, blocker->reason, blocker->message + "; nothing was cancelled",
                blocker->fix);
}

}  // namespace

int run_command(const Invocation& invocation, const CancelOptions& options) {
  auto loaded = load_context(invocation);
  if (const int* status = std::get_if<int>(&loaded)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  const std::string& cluster = context.config.cluster;
  {
    // Report a locked cluster before prompting.
    const auto acquired = acquire_lock(invocation, context);
    if (const int* status = std::get_if<int>(&acquired)) return *status;
  }
  auto provider = make_softlayer(context);
  if (!provider) return fail(invocation, cluster, provider.error());
  const auto nodes = nodes_to_cancel(options, context, **provider);
  if (!nodes) return fail(invocation, cluster, nodes.error());
  softlayer::Canceller& cancel = (*provider)->canceller();
  const auto targets =
      options.surplus ? cancel.find_duplicates(*nodes) : cancel.find_guests(*nodes);
  if (!targets) return fail(invocation, cluster, targets.error());
  if (!targets->empty()) {
    if (const auto status = refuse_if_wrong_account(invocation, context, *targets)) return *status;
    // Cancelling every guest leaves no cluster to protect.
    const bool partial =
        !options.surplus && targets->size() < (*provider)->purchased_nodes().size();
    const auto check_safety = [&] {
      return partial ? refuse_if_unsafe(invocation, context, *targets) : std::nullopt;
    };
    if (const auto status = check_safety()) return *status;
    if (const auto status = confirm_cancellation(invocation, options.confirm, cluster, *targets))
      return *status;
    // The cluster may have changed during the prompt.
    if (const auto status = check_safety()) return *status;
  }
  const auto acquired = acquire_lock_for_change(invocation, context);
  if (const int* status = std::get_if<int>(&acquired)) return *status;
  if (targets->empty()) {
    if (auto done = forget_cancelled_machines(context, **provider); !done)
      return fail(invocation, cluster, done.error());
    const std::string subject = options.nodes.empty() ? cluster : join_names(*nodes);
    return print_guests_result(invocation, cluster, {},
                               options.surplus
                                   ? "Nothing to cancel: no duplicate guests for " + subject + "."
                                   : "Nothing to cancel: no guests for " + subject + ".");
  }
  if (auto result = cancel_guests(**provider, *targets); !result) {
    // The retry command must keep the node names, or it would cancel every guest.
    return fail(invocation, cluster, result.error(), {retry_command(invocation)});
  }
  if (auto done = forget_cancelled_machines(context, **provider); !done) {
    return fail(invocation, cluster, done.error(), {retry_command(invocation)});
  }
  return print_guests_result(invocation, cluster, *targets, describe_cancelled(targets->size()));
}

}  // namespace skep::coordinator
