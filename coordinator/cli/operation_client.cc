#include "coordinator/cli/operation_client.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "common/random.h"
#include "coordinator/cli/render/changes/operation_result.h"
#include "coordinator/cli/service_client.h"
#include "coordinator/cli/terminal.h"

namespace skep::coordinator {

int run_operation(const Invocation& invocation, const ClusterContext& context,
                  OperateRequest request) {
  const auto result = follow_operation(invocation, context, std::move(request));
  if (const int* status = std::get_if<int>(&result)) return *status;
  return print_operation_result(invocation, std::get<ChangeResult>(result));
}

std::variant<ChangeResult, int> follow_operation(const Invocation& invocation,
                                                 const ClusterContext& context,
                                                 OperateRequest request) {
  request.token = std::to_string(SystemRandom().next());
  if (request.abort_operation) {
    if (auto taken = take_over_operation(context, *request.abort_operation); !taken)
      return fail(invocation, context.config.cluster, taken.error());
  }
  return run_change(invocation, context, request);
}

int print_operation_result(const Invocation& invocation, const ChangeResult& result,
                           const View& before) {
  const View& view = result.view;
  const int exit_code = exit_status(view, true);
  if (invocation.json) {
    print_json(operation_result_json(invocation.command, before, view, exit_code));
    return exit_code;
  }
  if (view.error && !view.interrupted)
    print_stderr(error_text(*view.error, progress_style(invocation)));
  print(operation_result_text(before, view, result.via_service, result_style(invocation)));
  return exit_code;
}

}  // namespace skep::coordinator
