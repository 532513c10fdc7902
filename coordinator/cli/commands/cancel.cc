// skep machine cancel: takes billed virtual servers out of the cluster and cancels them.
// skep machine discard: gives up a machine that the service has replaced.

#include <algorithm>

#include "common/reason.h"
#include "coordinator/cli/cancellation.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/operation_client.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/provider_factory.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/embedded/cluster_reader.h"
#include "coordinator/model/ledger/cluster_state.h"
#include "coordinator/policy/maintenance/removal.h"
#include "coordinator/policy/recovery/resync.h"

namespace skep::coordinator {
namespace {

/// Returns the machines of the named nodes, or all that have a guest.
Result<std::vector<NodeId>> nodes_to_cancel(const CancelOptions& options,
                                            const ClusterContext& context,
                                            const BillingAccount& account) {
  if (options.nodes.empty()) return account.purchased_nodes();
  std::vector<NodeId> nodes;
  for (const std::string& name : options.nodes) {
    ASSIGN_OR_RETURN(const auto node, context.node(name));
    if (is_kept_machine(context, name)) {
      return with_fix({Code::Invalid, name + " is both a node and its replaced machine"},
                      {"skep machine discard " + name + "  # cancels the replaced guest",
                       "skep machine cancel " + node.name.value + "  # cancels the one in use"});
    }
    if (std::ranges::count(nodes, node.name) == 0) nodes.push_back(node.name);
  }
  return nodes;
}

/// Finds obstacles before the prompt. The operation checks again before it destroys anything.
std::optional<RemovalRefusal> check_cancellation(const View& view, const RemoveParams& removal) {
  if (removal.whole_cluster || view.state_uuid.empty()) return std::nullopt;
  for (const NodeView& node : view.nodes) {
    // A node that has not reported may never have been used, which the view does not show.
    if (!node.health || std::ranges::count(removal.nodes, node.name) == 0) continue;
    if (auto refusal = check_retirement(view, node)) return refusal;
  }
  return std::nullopt;
}

/// Returns the removal that an interrupted command left unfinished, if it covers `wanted`. It may
/// name more nodes, whose guests it has already cancelled.
const RemoveParams* unfinished_removal(const View& view, const RemoveParams& wanted) {
  if (view.operations.empty() || is_final(view.operations.back().state)) return nullptr;
  const auto* removal = std::get_if<RemoveParams>(&view.operations.back().params);
  if (removal == nullptr || removal->whole_cluster != wanted.whole_cluster) return nullptr;
  const auto covered = [&](const NodeId& node) {
    return std::ranges::count(removal->nodes, node) > 0;
  };
  return std::ranges::all_of(wanted.nodes, covered) ? removal : nullptr;
}

Result<int> cancel_members(const Invocation& invocation, const CancelOptions& options,
                           const ClusterContext& context, const BillingAccount& account,
                           const std::vector<BilledGuest>& guests) {
  const std::string& cluster = context.config.cluster;
  RemoveParams removal{.whole_cluster = guests.size() == account.purchased_nodes().size()};
  for (const BilledGuest& guest : guests) removal.nodes.push_back(guest.machine.node);
  ASSIGN_OR_RETURN(const auto view, read_view(context));
  RETURN_IF_ERROR(refuse_if_wrong_account(context, view, removal.nodes));
  if (const RemoveParams* unfinished = unfinished_removal(view, removal)) {
    return run_operation(invocation, context, {.operation = *unfinished});
  }
  if (const auto blocker = check_cancellation(view, removal)) {
    return refusal(blocker->reason, blocker->message + "; nothing was cancelled",
                   {.fix = blocker->fix});
  }
  if (auto ok = check_no_unique_rows(view, removal.nodes); !ok && !removal.whole_cluster)
    return ok.error();
  RETURN_IF_ERROR(confirm_cancellation(options.confirm, cluster, guests));
  return run_operation(invocation, context, {.operation = std::move(removal)});
}

/// Duplicates were never part of the cluster, so they need no operation.
Result<int> cancel_duplicates(const Invocation& invocation, const CancelOptions& options,
                              const ClusterContext& context, BillingAccount& account,
                              const std::vector<BilledGuest>& guests) {
  const std::string& cluster = context.config.cluster;
  ASSIGN_OR_RETURN(const auto lock, acquire_lock(invocation, context));
  RETURN_IF_ERROR(confirm_cancellation(options.confirm, cluster, guests));
  RETURN_IF_ERROR(with_fix(cancel_guests(account, guests), {retry_command(invocation)}));
  return print_guests_result(invocation, cluster, guests, describe_cancelled(guests.size()));
}

/// Orders that all failed can still leave something in the account, such as an SSH key.
Result<void> clean_up_empty_account(const ClusterContext& context, Provider& provider) {
  // A running coordinator may be about to order.
  const auto lock = CoordinatorLock::acquire_for_reading(context.state_dir);
  if (!lock || !provider.billing_account()->purchased_nodes().empty()) return {};
  for (const NodeConfig& node : context.roster) {
    RETURN_IF_ERROR(provider.destroy(node.name, ""));
  }
  return {};
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const CancelOptions& options) {
  const std::string& cluster = context.config.cluster;
  ASSIGN_OR_RETURN(const auto provider, make_billed_provider(context));
  BillingAccount& account = *provider->billing_account();
  ASSIGN_OR_RETURN(const auto nodes, nodes_to_cancel(options, context, account));
  ASSIGN_OR_RETURN(const auto guests,
                   options.surplus ? account.find_duplicates(nodes) : account.find_guests(nodes));
  if (!guests.empty()) {
    return options.surplus ? cancel_duplicates(invocation, options, context, account, guests)
                           : cancel_members(invocation, options, context, account, guests);
  }
  RETURN_IF_ERROR(clean_up_empty_account(context, *provider));
  const std::string kind = options.surplus ? "duplicate guests" : "guests";
  const std::string subject = options.nodes.empty() ? cluster : join_names(nodes);
  return print_guests_result(invocation, cluster, {},
                             "Nothing to cancel: no " + kind + " for " + subject + ".");
}

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const DiscardOptions& options) {
  const std::string& cluster = context.config.cluster;
  ASSIGN_OR_RETURN(const auto ledger, read_ledger(context));
  if (!ledger->has(fact::kKeptMachine.of(options.machine))) {
    return with_fix(
        {Code::Invalid, options.machine + " is not a machine that the service has replaced"},
        {"skep status  # lists those that are kept"});
  }
  const std::string question =
      context.config.capabilities.manages_machines
          ? "This destroys the old machine " + options.machine + " with its disk."
          : "The nodes stop blocking the old host of " + options.machine +
                ". It must be off or erased.";
  const std::string phrase = "discard " + options.machine + " of " + cluster;
  if (!confirm_phrase(options.confirm, question, phrase))
    return not_confirmed(cluster, "--confirm \"" + phrase + "\"", options.confirm);
  return run_operation(invocation, context, {.operation = RemoveParams{{NodeId(options.machine)}}});
}

}  // namespace skep::coordinator
