// skep replace: confirms, submits and follows the operation that moves nodes to new machines.

#include "coordinator/render/changes/replace.h"

#include <algorithm>
#include <utility>

#include "common/explanation.h"
#include "common/machine_name.h"
#include "common/reasons/commands.h"
#include "common/reasons/providers.h"
#include "common/strings.h"
#include "coordinator/cli/cancellation.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/edits.h"
#include "coordinator/cli/operation_client.h"
#include "coordinator/cli/parser/command_line.h"
#include "coordinator/cli/preflight.h"
#include "coordinator/cli/purchase.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/embedded/cluster_reader.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/model/view/status_summary.h"
#include "coordinator/policy/maintenance/removal.h"
#include "coordinator/policy/recovery/resync.h"
#include "coordinator/render/changes/operation.h"

namespace skep::coordinator {
namespace {

Result<ReplaceParams> replace_params(const ClusterContext& context, const ReplaceOptions& options) {
  std::vector<std::string> names = options.nodes.names;
  if (options.nodes.all) {
    for (const NodeConfig& node : context.config.nodes) names.push_back(node.name.value);
  }
  ASSIGN_OR_RETURN(auto machines, context.machines(names));
  if (!options.addresses.empty() && context.config.capabilities.manages_machines) {
    return Error{Code::Invalid, "--with is for existing hosts, but the " + context.config.provider +
                                    " provider creates its own machines"};
  }
  if (!options.addresses.empty() && options.addresses.size() != machines.size())
    return Error{Code::Invalid, "give --with once for each node, in the same order"};
  for (std::size_t i = 0; i < options.addresses.size(); ++i) {
    const std::string& host = options.addresses[i];
    ASSIGN_OR_RETURN(const auto node, context.node(machines[i].value));
    RETURN_IF_ERROR(
        check_host_is_pinned(context.config, host.substr(0, host.find('=')), node.port));
  }
  return ReplaceParams{.nodes = std::move(machines),
                       .addresses = options.addresses,
                       .lose_after = options.lose_after};
}

/// Returns the unfinished operation that the same command line has started, or null. Some of its
/// nodes may have new machines by now.
const OperationView* find_unfinished_replace(const View& view, const ReplaceParams& params) {
  const OperationView* operation = current_operation(view);
  if (operation == nullptr || operation->failure) return nullptr;
  const auto* started = std::get_if<ReplaceParams>(&operation->params);
  const bool same =
      started != nullptr && started->addresses == params.addresses &&
      started->lose_after == params.lose_after &&
      std::ranges::equal(started->nodes, params.nodes, {}, configured_name, configured_name);
  return same ? operation : nullptr;
}

/// Refuses early, to save the operator the prompts. The operation makes the binding checks.
Result<void> check_replaceable(const View& view, const ReplaceParams& params) {
  for (const NodeId& name : params.nodes) {
    const NodeView* node = find_node(view, name);
    if (node != nullptr && !(node->machine_kind.empty() && node->address.empty())) continue;
    return refusal(Reason::MachineNotFound, name.value + " has no machine to replace",
                   {.fix = {"skep up"}});
  }
  RETURN_IF_ERROR(check_no_unique_rows(view, params.nodes));
  // Whether a later node can be replaced depends on the replacements before it.
  if (params.nodes.size() > 1 || view.state_uuid.empty() || current_operation(view) != nullptr)
    return {};
  const auto blocker =
      check_retirement(view, *find_node(view, params.nodes.front()), params.lose_after);
  if (!blocker) return {};
  return refusal(blocker->reason, blocker->message + "; nothing was changed",
                 {.fix = blocker->fix});
}

/// Asks once for the price of the machines `names`, as the current skep.yaml describes them.
Result<void> approve_new_machines(const Invocation& invocation, const ClusterContext& context,
                                  const std::vector<NodeId>& names, bool preapproved,
                                  OperateRequest& request) {
  std::vector<NodeConfig> machines;
  for (const NodeId& name : names) {
    ASSIGN_OR_RETURN(auto machine, context.node(configured_name(name).value));
    machine.name = name;
    machines.push_back(std::move(machine));
  }
  if (!request.skip_checks && context.config.capabilities.billed) {
    RETURN_IF_ERROR(check_before_buying(invocation, context, machines));
  }
  ASSIGN_OR_RETURN(auto approved, approve_orders(invocation, context, machines, preapproved));
  request.approved_orders = std::move(approved);
  return {};
}

/// Fills in `request`, or fails if the replacement must not start.
Result<void> confirm_replace(const Invocation& invocation, const ReplaceOptions& options,
                             const ClusterContext& context, const View& view,
                             OperateRequest& request) {
  const auto& params = std::get<ReplaceParams>(*request.operation);
  if (const OperationView* unfinished = find_unfinished_replace(view, params)) {
    // If the service finishes it meanwhile, its parameters would start an unconfirmed second one.
    request.operation.reset();
    if (!unfinished->obstacle || unfinished->obstacle->reason != Reason::OrderNotApproved)
      return {};
    request.operation = unfinished->params;
    const NodeId& machine = unfinished->steps[current_step_index(*unfinished)].node;
    return approve_new_machines(invocation, context, {machine}, options.order, request);
  }
  RETURN_IF_ERROR(refuse_if_wrong_account(context, view, params.nodes));
  RETURN_IF_ERROR(check_replaceable(view, params));
  if (!invocation.json) print_stderr(replace_text(view, params, progress_style(invocation)) + "\n");

  std::vector<NodeId> machines;
  for (const NodeId& name : params.nodes)
    machines.push_back(replacement_name(*find_node(view, name)));
  RETURN_IF_ERROR(approve_new_machines(invocation, context, machines, options.order, request));
  const std::string phrase =
      replace_phrase(view.cluster, options.nodes.all ? "all" : join(options.nodes.names, " "));
  if (confirm_phrase(options.confirm, "This cannot be undone.", phrase)) return {};
  return not_confirmed(view.cluster, "--confirm \"" + phrase + "\"", options.confirm);
}

/// Without a serving member, the operation only removes the old machine. `skep up` does the rest.
Result<int> bring_up_replacement(const Invocation& invocation, const ReplaceOptions& options,
                                 const ClusterContext& context, const View& view,
                                 const OrderApproval& approved) {
  if (const std::string edits = edits_text(invocation, context, view); !edits.empty())
    print_stderr(edits + kEditsNotAppliedWarning);
  Invocation up = invocation;
  up.command = "up";
  up.retry_arguments = retry_arguments(UpOptions{.lose_after = options.lose_after});
  ASSIGN_OR_RETURN(const auto result, run_change(up, context,
                                                 UpRequest{.lose_after = options.lose_after,
                                                           .approved_orders = approved,
                                                           .skip_checks = options.skip_checks,
                                                           .keeps_config = true}));
  return print_up_result(up, result);
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const ReplaceOptions& options) {
  ASSIGN_OR_RETURN(const auto params, replace_params(context, options));
  ASSIGN_OR_RETURN(const auto observed, read_complete_view(context));
  const View before = sanitize_view(observed);
  OperateRequest request{.operation = params, .skip_checks = options.skip_checks};
  RETURN_IF_ERROR(confirm_replace(invocation, options, context, before, request));

  ASSIGN_OR_RETURN(const auto result, follow_operation(invocation, context, request));
  const bool has_new_machine =
      context.config.capabilities.manages_machines || !options.addresses.empty();
  if (!result.view.error && !before.serving && !result.view.serving && has_new_machine)
    return bring_up_replacement(invocation, options, context, result.view, request.approved_orders);
  return print_operation_result(invocation, result, before);
}

}  // namespace skep::coordinator
