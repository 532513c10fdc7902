// skep plan: shows the changes that `skep up` would make.

#include "coordinator/render/changes/plan.h"

#include <algorithm>

#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/edits.h"
#include "coordinator/cli/purchase.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/embedded/cluster_reader.h"
#include "coordinator/embedded/embedded_coordinator.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/policy/explain/pending_changes.h"

namespace skep::coordinator {

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const PlanOptions& options) {
  Config roster = context.config;
  roster.nodes = context.roster;
  RETURN_IF_ERROR(check_roles_unchanged(roster));
  ASSIGN_OR_RETURN(const auto observed, read_view(context));
  const bool settings_compared = can_read_applied_config(context);
  if (!settings_compared) {
    print_stderr(
        "skep: cannot read the applied configuration, so changed settings are not shown. "
        "Run `sudo skep plan`.\n");
  }
  View priced = observed;
  add_node_changes(context.config, priced);
  add_agent_upgrades(agent_version(), priced);
  RETURN_IF_ERROR(add_edits_to_plan(context, priced));
  RETURN_IF_ERROR(add_prices_to_plan(invocation, context, priced));
  const View view = sanitize_view(priced);
  if (invocation.json) {
    print_json(render_json(plan_fields, view));
  } else {
    print(plan_text(view, result_style(invocation)));
  }
  if (std::ranges::any_of(view.plan, &PlanLine::refused)) return static_cast<int>(Exit::Refused);
  return options.exit_code ? static_cast<int>(plan_exit(view, settings_compared)) : 0;
}

}  // namespace skep::coordinator
