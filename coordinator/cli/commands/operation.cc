// skep operation: lists, shows, resumes and aborts operations.

#include "coordinator/render/changes/operation.h"

#include "common/reasons/operations.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/operation_client.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/embedded/cluster_reader.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/model/view/status_summary.h"

namespace skep::coordinator {
namespace {

Error missing_operation(const std::string& message) {
  return refusal(Reason::NoOperation, message, {.fix = {"skep operation list"}});
}

Result<View> read_operations(const ClusterContext& context) {
  ASSIGN_OR_RETURN(auto view, read_view(context));
  return sanitize_view(std::move(view));
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const OperationListOptions&) {
  ASSIGN_OR_RETURN(const View view, read_operations(context));
  if (!invocation.json) return print_or_fail(operations_text(view, result_style(invocation)));
  print_json(render_json(operation_list_fields, view));
  return 0;
}

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const OperationShowOptions& options) {
  ASSIGN_OR_RETURN(const View view, read_operations(context));
  if (view.operations.empty()) return missing_operation("no operations have been recorded");
  const OperationId id = options.id.value_or(view.operations.back().id);
  const OperationView* operation = find_operation(view, id);
  if (operation == nullptr)
    return missing_operation("there is no record of operation " + std::to_string(id));
  if (!invocation.json)
    return print_or_fail(operation_text(view, *operation, result_style(invocation)));
  print_json(command_json(invocation, view.cluster, operation_show_fields, *operation));
  return 0;
}

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const OperationResumeOptions&) {
  ASSIGN_OR_RETURN(const View view, read_operations(context));
  if (current_operation(view) == nullptr) return missing_operation("no operation is in progress");
  ASSIGN_OR_RETURN(const auto result, follow_operation(invocation, context, {}));
  return print_operation_result(invocation, result, view);
}

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const OperationAbortOptions& options) {
  ASSIGN_OR_RETURN(const View view, read_operations(context));
  const OperationView* current = current_operation(view);
  if (current == nullptr) return missing_operation("no operation is in progress");
  // An abort that would be refused must not disturb the command that follows the operation.
  if (options.id && *options.id != current->id)
    return missing_operation("operation " + std::to_string(*options.id) +
                             " is not the current one");
  if (current->abort_refusal) return *current->abort_refusal;
  ASSIGN_OR_RETURN(const auto result,
                   follow_operation(invocation, context, {.abort_operation = current->id}));
  return print_operation_result(invocation, result, view);
}

}  // namespace skep::coordinator
