// skep plan: shows the changes that `skep up` would make.

#include "coordinator/cli/render/changes/plan.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "coordinator/cli/applied_config.h"
#include "coordinator/cli/cluster_reader.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/inputs/account_inputs.h"
#include "coordinator/cli/inputs/backup_setup.h"
#include "coordinator/cli/inputs/certificate_inputs.h"
#include "coordinator/cli/inputs/image_inputs.h"
#include "coordinator/cli/inputs/manager_archive.h"
#include "coordinator/cli/purchase.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/policy/explain/pending_changes.h"
#include "coordinator/policy/explain/setting_changes.h"
#include "coordinator/policy/security/accounts.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::coordinator {

int run_command(const Invocation& invocation, const PlanOptions& options) {
  auto loaded = load_context(invocation, ConfigWarnings::Show);
  if (const int* status = std::get_if<int>(&loaded)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  Config roster = context.config;
  roster.nodes = context.roster;
  if (auto roles = check_roles_unchanged(roster); !roles)
    return fail(invocation, context.config.cluster, roles.error());
  const auto observed = read_view(context);
  if (!observed) return fail(invocation, context.config.cluster, observed.error());
  const bool settings_compared = can_read_applied_config(context);
  if (!settings_compared) {
    print_stderr(
        "skep: cannot read the applied configuration, so changed settings are not shown. "
        "Run `sudo skep plan`.\n");
  }
  View priced = *observed;
  Config applied = applied_config(context);
  // The last `up` may have rejected or rolled back MariaDB's settings.
  if (priced.server_settings)
    protocol::set_server_settings(applied.galera, *priced.server_settings);
  applied.swarm = priced.swarm_kind;
  add_node_changes(context.config, priced);
  add_setting_changes(applied, context.config, priced.plan, priced.writer,
                      !priced.state_uuid.empty());
  add_account_changes(priced.accounts.applied, context.config.accounts, priced.plan);
  if (auto added = add_password_changes(context, priced.plan); !added)
    return fail(invocation, context.config.cluster, added.error());
  if (auto added = add_certificate_change(context, applied.client_tls, priced.plan); !added)
    return fail(invocation, context.config.cluster, added.error());
  if (auto added = add_backup_input_changes(context, priced.plan); !added)
    return fail(invocation, context.config.cluster, added.error());
  add_manager_archive_change(context, priced.plan);
  if (auto added = add_registry_changes(context, priced.plan); !added)
    return fail(invocation, context.config.cluster, added.error());
  if (const auto status = add_prices_to_plan(invocation, context, priced)) return *status;
  const View view = sanitize_view(priced);
  if (invocation.json) {
    print_json(plan_json(view));
  } else {
    print(plan_text(view, result_style(invocation)));
  }
  if (std::ranges::any_of(view.plan, &PlanLine::refused)) return static_cast<int>(Exit::Refused);
  return options.exit_code ? static_cast<int>(plan_exit(view, settings_compared)) : 0;
}

}  // namespace skep::coordinator
