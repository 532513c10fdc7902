// skep rebuild: erases Docker, the swarm and Consul on every node, and sets them up again.

#include "coordinator/render/changes/rebuild.h"

#include <algorithm>

#include "common/random.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/preflight.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/embedded/cluster_reader.h"
#include "coordinator/inputs/certificate_inputs.h"
#include "coordinator/inputs/image_inputs.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/model/view/status_summary.h"
#include "coordinator/remote/workloads.h"
#include "coordinator/render/changes/summary.h"

namespace skep::coordinator {
namespace {

/// Checks what the coordinator's machine has to provide.
Result<void> check_rebuild_inputs(const ClusterContext& context) {
  RETURN_IF_ERROR(check_state_access(context));
  ASSIGN_OR_RETURN(const auto ledger, read_ledger(context));
  RETURN_IF_ERROR(check_config_change(context, *ledger, /*rebuilds=*/true));
  RETURN_IF_ERROR(check_certificate_inputs(context));
  return check_images(context);
}

std::vector<std::string> rebuild_changes(const ClusterContext& context, const View& view) {
  std::vector<std::string> changes;
  const auto compare = [&](const std::string& key, auto from, auto to) {
    if (from == to) return;
    changes.push_back(key + ": " + std::string(protocol::to_string(from)) + " -> " +
                      std::string(protocol::to_string(to)));
  };
  compare("swarm", view.swarm_kind, context.config.swarm);
  const protocol::StorageDriver driver = context.config.disk.storage_driver;
  if (driver != protocol::StorageDriver::Automatic)
    compare("engine.storage_driver", applied_config(context).disk.storage_driver, driver);
  if (!is_applied(context)) changes.push_back("all edits of " + context.file + " take effect");
  return changes;
}

/// Fails if the rebuild must not begin.
Result<RebuildPlan> plan_rebuild(const Invocation& invocation, const RebuildOptions& options,
                                 const ClusterContext& context) {
  ASSIGN_OR_RETURN(const auto view, read_complete_view(context));
  // If skep.yaml was edited after the erasure, the new settings may need another one.
  if (view.rebuild.erasing || (view.rebuild.unfinished && is_applied(context)))
    return RebuildPlan{.resumes = true};
  if (view.rebuild.refusal) return *view.rebuild.refusal;
  RETURN_IF_ERROR(check_rebuild_inputs(context));
  if (!options.skip_checks) {
    RETURN_IF_ERROR(options.dry_run ? Result<void>{} : copy_registry_passwords(context));
    RETURN_IF_ERROR(check_before_rebuild(invocation, context));
  }
  return RebuildPlan{.changes = rebuild_changes(context, view), .lost = list_workloads(context)};
}

/// Fails unless the operator agrees. --yes is not enough to destroy data.
Result<void> confirm_rebuild(const Invocation& invocation, const RebuildOptions& options,
                             const RebuildPlan& plan, const std::string& cluster) {
  const bool harmless = std::ranges::all_of(plan.lost, &Workloads::is_certainly_empty);
  if (plan.resumes || (harmless && invocation.yes && !options.confirm)) return {};
  const std::string phrase = "rebuild " + cluster;
  if (confirm_phrase(options.confirm, "This cannot be undone.", phrase)) return {};
  return not_confirmed(cluster,
                       harmless && !options.confirm ? "--yes" : "--confirm \"" + phrase + "\"",
                       options.confirm);
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const RebuildOptions& options) {
  const std::string& cluster = context.config.cluster;
  ASSIGN_OR_RETURN(const auto plan, plan_rebuild(invocation, options, context));
  if (options.dry_run) {
    return print_result(
        invocation, command_json(invocation, cluster, rebuild_fields, plan, nullptr, 0),
        rebuild_plan_text(plan, cluster, result_style(invocation)) + "\nNothing was changed.\n");
  }
  print_stderr(rebuild_plan_text(plan, cluster, progress_style(invocation)) + "\n");
  RETURN_IF_ERROR(confirm_rebuild(invocation, options, plan, cluster));

  const Request request =
      UpRequest{.rebuild = !plan.resumes, .token = std::to_string(SystemRandom().next())};
  ASSIGN_OR_RETURN(const auto changed, run_change(invocation, context, request));
  const int exit_code = exit_status(changed.view, has_reached_target(changed.view));
  if (!invocation.json) {
    if (exit_code != 0 || changed.view.changes > 0) return print_up_result(invocation, changed);
    // The nodes have finished on their own, which `skep up` would report as nothing to change.
    return print_or_fail("The rebuild is complete. Cluster " + cluster + " " +
                         describe_cluster(changed.view) + ".\n");
  }
  print_json(command_json(invocation, cluster, rebuild_fields, plan, &changed.view, exit_code));
  return exit_code;
}

}  // namespace skep::coordinator
