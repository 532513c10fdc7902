#include "coordinator/cli/operation_client.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "common/random.h"
#include "coordinator/cli/service_client.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/render/changes/operation_result.h"

namespace skep::coordinator {

Result<int> run_operation(const Invocation& invocation, const ClusterContext& context,
                          OperateRequest request) {
  ASSIGN_OR_RETURN(const auto result, follow_operation(invocation, context, std::move(request)));
  return print_operation_result(invocation, result);
}

Result<ChangeResult> follow_operation(const Invocation& invocation, const ClusterContext& context,
                                      OperateRequest request) {
  request.token = std::to_string(SystemRandom().next());
  if (request.abort_operation) {
    RETURN_IF_ERROR(take_over_operation(context, *request.abort_operation));
  }
  return run_change(invocation, context, request);
}

int print_operation_result(const Invocation& invocation, const ChangeResult& result,
                           const View& before) {
  const View& view = result.view;
  const int exit_code = exit_status(view, true);
  if (invocation.json) {
    print_json(render_json(operation_result_fields, invocation.command, before, view, exit_code));
    return exit_code;
  }
  if (view.error && !view.interrupted)
    print_stderr(error_text(*view.error, progress_style(invocation)));
  print(operation_result_text(before, view, result.via_service, result_style(invocation)));
  return exit_code;
}

}  // namespace skep::coordinator
