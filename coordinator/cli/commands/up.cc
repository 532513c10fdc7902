// skep up: makes it so; run again, it goes on where it was.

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
  auto opened = load_context(invocation, ConfigWarnings::Show);
  if (const int* status = std::get_if<int>(&opened)) return *status;
  ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(opened);
  if (!invocation.yes && !stdin_is_terminal()) {
    return refuse(invocation, context.config.cluster, Reason::ConfirmationRequired,
                  "without a terminal `up` wants --yes; nothing was changed",
                  {"skep plan", retry_command(invocation) + " --yes"});
  }
  return bring_up(invocation, options, context);
}

int bring_up(const Invocation& invocation, const UpOptions& options, ClusterContext& context) {
  if (const auto status = end_replaced(invocation, options, context)) return *status;
  if (const auto status = end_cancelled(invocation, context)) return *status;
  if (context.agreed.empty()) {
    auto agreed = agree_to_order(invocation, context, options.order);
    if (const int* status = std::get_if<int>(&agreed)) return *status;
    context.agreed = std::move(std::get<softlayer::Agreement>(agreed));
  }
  const auto ended =
      change(invocation, context,
             Request{.aim = Aim::Up, .until = options.until, .lose_after = options.lose_after});
  if (const int* status = std::get_if<int>(&ended)) return *status;
  const Changed& changed = std::get<Changed>(ended);
  close_replaced(context, changed.view);
  return told_up(invocation, changed);
}

}  // namespace skep::coordinator
