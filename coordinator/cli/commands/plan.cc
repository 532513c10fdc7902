// skep plan: what `up` would do, and why.

#include "coordinator/cli/render/plan.h"

#include <nlohmann/json.hpp>

#include "coordinator/cli/applied_config.h"
#include "coordinator/cli/cluster_reader.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/purchase.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/policy/lines.h"

namespace skep::coordinator {

int run_command(const Invocation& invocation, const PlanOptions& options) {
  auto opened = load_context(invocation, ConfigWarnings::Show);
  if (const int* status = std::get_if<int>(&opened)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(opened);
  const auto seen = look(context);
  if (!seen) return fail(invocation, context.config.cluster, seen.error());
  const bool settings_compared = can_read_applied_config(context);
  if (!settings_compared) {
    tell(
        "skep: which settings were changed since the last `up` is not seen by this user, and not "
        "told here: sudo skep plan\n");
  }
  View priced = *seen;
  add_settings(applied_config(context), context.config, priced.plan);
  if (const auto status = price_plan(invocation, context, priced)) return *status;
  const View view = cleaned(priced);
  if (invocation.json) {
    print_document(plan_document(view));
  } else {
    print(plan_text(view, result_style(invocation)));
  }
  return options.exit_code ? static_cast<int>(plan_exit(view, settings_compared)) : 0;
}

}  // namespace skep::coordinator
