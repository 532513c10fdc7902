#include "coordinator/cli/edits.h"

#include <algorithm>

#include "coordinator/backup/setup.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/inputs/account_inputs.h"
#include "coordinator/inputs/certificate_inputs.h"
#include "coordinator/inputs/image_inputs.h"
#include "coordinator/inputs/manager_archive.h"
#include "coordinator/policy/explain/setting_changes.h"
#include "coordinator/policy/security/accounts.h"
#include "coordinator/providers/registry.h"
#include "coordinator/render/changes/plan.h"
#include "protocol/mariadb/server_settings.h"
#include "protocol/options/member_options.h"

namespace skep::coordinator {
namespace {

/// add_setting_changes() leaves out the list of nodes.
void add_node_list_edits(const Config& applied, const Config& desired,
                         std::vector<PlanLine>& lines) {
  const auto add_missing = [&](const Config& from, const Config& in, PlanAction action,
                               const char* detail) {
    for (const NodeConfig& node : from.nodes) {
      if (std::ranges::count(in.nodes, node.name, &NodeConfig::name) == 0)
        lines.push_back({.action = action, .target = node.name.value, .detail = detail});
    }
  };
  add_missing(desired, applied, PlanAction::Create, "a new node");
  add_missing(applied, desired, PlanAction::Remove, "no longer listed");
}

/// Compares the contents of the files that skep.yaml names with the copies of the last `skep up`.
Result<void> add_input_changes(const ClusterContext& context, const Config& applied,
                               std::vector<PlanLine>& lines) {
  RETURN_IF_ERROR(add_password_changes(context, lines));
  RETURN_IF_ERROR(add_certificate_change(context, applied.client_tls, lines));
  RETURN_IF_ERROR(add_backup_input_changes(context, lines));
  add_manager_archive_change(context, lines);
  return add_registry_changes(context, lines);
}

}  // namespace

Result<void> add_edits_to_plan(const ClusterContext& context, View& view) {
  Config applied = applied_config(context);
  // The last `up` may have rejected or rolled back MariaDB's settings.
  if (view.server_settings) protocol::set_server_settings(applied.galera, *view.server_settings);
  applied.swarm = view.swarm_kind;
  Config desired = context.config;
  // The service has hidden these values from a member of its group, so they cannot be compared.
  if (!check_state_access(context)) {
    for (Config* config : {&applied, &desired})
      config->galera.settings = options::without_secrets(config->galera.settings);
  }
  add_setting_changes(applied, desired, view.plan, view.writer, !view.state_uuid.empty(),
                      provider_settings);
  add_account_changes(view.accounts.applied, desired.accounts, view.plan);
  std::vector<PlanLine> inputs;
  const auto compared = add_input_changes(context, applied, inputs);
  // If a key names another file with other contents, one line is enough.
  std::erase_if(view.plan, [&](const PlanLine& line) {
    return !line.disruptive && std::ranges::count(inputs, line.target, &PlanLine::target) > 0;
  });
  view.plan.insert(view.plan.end(), inputs.begin(), inputs.end());
  return compared;
}

std::string edits_text(const Invocation& invocation, const ClusterContext& context, View view) {
  // The line that names the serving nodes lets the others say which of them would restart.
  std::erase_if(view.plan, [](const PlanLine& line) { return line.action != PlanAction::Keep; });
  const auto compared = add_edits_to_plan(context, view);
  std::erase_if(view.plan, [](const PlanLine& line) { return line.action == PlanAction::Keep; });
  add_node_list_edits(applied_config(context), context.config, view.plan);

  std::string text = plan_lines_text(sanitize_view(view).plan, progress_style(invocation));
  if (!compared) text += "Not all could be compared: " + sanitize(compared.error().message) + "\n";
  // The lines hide secrets, and leave out comments.
  if (!is_applied(context) && can_read_applied_config(context))
    text +=
        "To see every edit, run: diff " + applied_config_path(context) + " " + context.file + "\n";
  return text.empty() ? "" : context.file + " has changes that have not been applied:\n" + text;
}

}  // namespace skep::coordinator
