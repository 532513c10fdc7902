// skep up: creates or updates the cluster to match skep.yaml.

#include "coordinator/cli/commands/up.h"

#include "common/reason.h"
#include "coordinator/cli/cancellation.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/commands/replace.h"
#include "coordinator/cli/purchase.h"
#include "coordinator/cli/terminal.h"

namespace skep::coordinator {

int run_command(const Invocation& invocation, const UpOptions& options) {
  auto loaded = load_context(invocation, ConfigWarnings::Show);
  if (const int* status = std::get_if<int>(&loaded)) return *status;
  ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  if (!invocation.yes && !stdin_is_terminal()) {
    return refuse(invocation, context.config.cluster, Reason::ConfirmationRequired,
                  "`skep up` requires --yes when there is no terminal; nothing was changed",
                  {"skep plan", retry_command(invocation) + " --yes"});
  }
  return bring_up(invocation, options, context);
}

int bring_up(const Invocation& invocation, const UpOptions& options, ClusterContext& context) {
  if (const auto status = resume_replacements(invocation, options, context)) return *status;
  if (const auto status = resume_cancellation(invocation, context)) return *status;
  if (context.approved_orders.empty()) {
    auto approved = approve_orders(invocation, context, options.order);
    if (const int* status = std::get_if<int>(&approved)) return *status;
    context.approved_orders = std::move(std::get<softlayer::OrderApproval>(approved));
  }
  const auto result = run_change(
      invocation, context,
      Request{.kind = RunKind::Up, .until = options.until, .lose_after = options.lose_after});
  if (const int* status = std::get_if<int>(&result)) return *status;
  const ChangeResult& changed = std::get<ChangeResult>(result);
  finish_replacements(context, changed.view);
  return print_up_result(invocation, changed);
}

}  // namespace skep::coordinator
