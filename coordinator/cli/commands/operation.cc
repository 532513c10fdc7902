// skep operation: lists, shows, resumes and aborts operations.

#include "coordinator/cli/render/changes/operation.h"

#include <nlohmann/json.hpp>

#include "common/reasons/operations.h"
#include "coordinator/cli/applied_config.h"
#include "coordinator/cli/cluster_reader.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/operation_client.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/model/view/status_summary.h"

namespace skep::coordinator {
namespace {

/// Calls `command` with the context and the current status. Uses the applied configuration, so that
/// an operation can be aborted while skep.yaml is half edited.
template <typename Command>
int with_status(const Invocation& invocation, const Command& command) {
  auto loaded = load_applied_context(invocation);
  if (const int* status = std::get_if<int>(&loaded)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  const auto view = read_view(context);
  if (!view) return fail(invocation, context.config.cluster, view.error());
  return command(context, sanitize_view(*view));
}

int refuse_without_operation(const Invocation& invocation, const View& view,
                             const std::string& message) {
  return refuse(invocation, view.cluster, Reason::NoOperation, message, {"skep operation list"});
}

int follow_current_operation(const Invocation& invocation, const ClusterContext& context,
                             const View& before, const OperateRequest& request) {
  const auto result = follow_operation(invocation, context, request);
  if (const int* status = std::get_if<int>(&result)) return *status;
  return print_operation_result(invocation, std::get<ChangeResult>(result), before);
}

}  // namespace

int run_command(const Invocation& invocation, const OperationListOptions& /*options*/) {
  return with_status(invocation, [&](const ClusterContext&, const View& view) {
    if (!invocation.json) return print_or_fail(operations_text(view, result_style(invocation)));
    print_json(operation_list_json(view));
    return 0;
  });
}

int run_command(const Invocation& invocation, const OperationShowOptions& options) {
  return with_status(invocation, [&](const ClusterContext&, const View& view) {
    if (view.operations.empty())
      return refuse_without_operation(invocation, view, "no operations have been recorded");
    const OperationId id = options.id.value_or(view.operations.back().id);
    const OperationView* operation = find_operation(view, id);
    if (operation == nullptr) {
      return refuse_without_operation(invocation, view,
                                      "there is no record of operation " + std::to_string(id));
    }
    if (!invocation.json)
      return print_or_fail(operation_text(view, *operation, result_style(invocation)));
    print_json(json_envelope(invocation.command, view.cluster, view.at,
                             {{"operation", operation_json(*operation)}}));
    return 0;
  });
}

int run_command(const Invocation& invocation, const OperationResumeOptions& /*options*/) {
  return with_status(invocation, [&](const ClusterContext& context, const View& view) {
    if (current_operation(view) == nullptr)
      return refuse_without_operation(invocation, view, "no operation is in progress");
    return follow_current_operation(invocation, context, view, {});
  });
}

int run_command(const Invocation& invocation, const OperationAbortOptions& options) {
  return with_status(invocation, [&](const ClusterContext& context, const View& view) {
    const OperationView* current = current_operation(view);
    if (current == nullptr)
      return refuse_without_operation(invocation, view, "no operation is in progress");
    // An abort that would be refused must not disturb the command that follows the operation.
    if (options.id && *options.id != current->id) {
      return refuse_without_operation(
          invocation, view, "operation " + std::to_string(*options.id) + " is not the current one");
    }
    if (current->abort_refusal) return fail(invocation, view.cluster, *current->abort_refusal);
    return follow_current_operation(invocation, context, view, {.abort_operation = current->id});
  });
}

}  // namespace skep::coordinator
