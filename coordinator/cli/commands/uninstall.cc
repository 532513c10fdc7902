// skep uninstall: removes Skep from the cluster's hosts, or from one host that has left it.

#include <csignal>

#include "common/explanation.h"
#include "common/reasons/commands.h"
#include "common/reasons/policy.h"
#include "common/strings.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/providers/ssh_keys.h"
#include "coordinator/uninstall/hosts.h"
#include "coordinator/uninstall/service.h"

namespace skep::coordinator {
namespace uninstall {
namespace {

Result<ClusterState> read_state(const ClusterContext& context) {
  if (!has_ledger(context)) {
    return refusal(Reason::ClusterNotCreated, "this directory has no cluster to uninstall",
                   {.fix = {"Run the command in the directory where you ran `skep up`.",
                            "skep state adopt  # if that directory is lost"}});
  }
  ASSIGN_OR_RETURN(const auto ledger, read_ledger(context));
  return read_cluster_state(*ledger);
}

/// Fails unless the operator agrees. --yes is not enough to destroy data.
Result<void> confirm(const Invocation& invocation, const UninstallOptions& options,
                     const std::string& cluster) {
  const bool all = options.host.empty();
  const std::string subject = all ? cluster : options.host;
  const std::string effect = all ? "This stops " + cluster + " and removes Skep from every node. "
                                 : "This removes Skep from " + subject + ". ";
  if (!options.wipe_data) {
    if (invocation.yes || prompt_for_phrase(effect + "The data is kept.", subject)) return {};
    return not_confirmed(cluster, "--yes");
  }
  if (*options.wipe_data == cluster) return {};
  if (options.wipe_data->empty() &&
      prompt_for_phrase(effect + "It permanently erases all databases there, the copies that are "
                                 "set aside, and Docker's images and volumes.",
                        "wipe the data of " + subject)) {
    return {};
  }
  return not_confirmed(cluster, "--wipe-data=" + cluster, options.wipe_data);
}

/// Stops the members in order, as `skep down` does. Fails if that was refused or
/// interrupted. A node that `skep down` cannot reach or finish is left to the uninstaller.
Result<void> stop_cluster(const Invocation& invocation, const ClusterContext& context) {
  ASSIGN_OR_RETURN(const auto result, run_change(invocation, context, DownRequest{}));
  restore_interrupts();
  const View& view = result.view;
  if (view.interrupted || interrupted())
    return with_fix({Code::Unavailable, "interrupted", Reason::Interrupted},
                    {retry_command(invocation)});
  if (view.error && view.error->code == Code::Refused) return *view.error;
  return {};
}

int print_summary(const Invocation& invocation, UninstallSummary summary) {
  summary.retry = retry_command(invocation);
  return print_result(invocation, render_json(uninstall_fields, summary, SystemClock().now().utc),
                      uninstall_text(summary, result_style(invocation)),
                      static_cast<int>(uninstall_exit(summary)));
}

Result<int> uninstall_cluster(const Invocation& invocation, const UninstallOptions& options,
                              const ClusterContext& context) {
  const std::string& cluster = context.config.cluster;
  ASSIGN_OR_RETURN(const auto hosts, find_cluster_hosts(context, options.missing));
  RETURN_IF_ERROR(confirm(invocation, options, cluster));
  RETURN_IF_ERROR(stop_cluster(invocation, context));
  RETURN_IF_ERROR(remove_service(context));
  ASSIGN_OR_RETURN(auto lock, acquire_lock_for_change(invocation, context));

  ASSIGN_OR_RETURN(const auto state, read_state(context));
  const bool wipes = options.wipe_data.has_value();
  const auto results = uninstall_hosts(context, state, hosts, wipes);
  RETURN_IF_ERROR(
      with_fix(record_uninstalled(context, lock, results, wipes), {retry_command(invocation)}));
  return print_summary(invocation, {.cluster = cluster,
                                    .hosts = results,
                                    .whole_cluster = true,
                                    .skipped = options.missing,
                                    .capabilities = context.config.capabilities});
}

/// The cluster and its service keep running, and the ledger does not change.
Result<int> uninstall_former_host(const Invocation& invocation, const UninstallOptions& options,
                                  const ClusterContext& context, const ClusterState& state) {
  const std::string& cluster = context.config.cluster;
  auto host = find_former_host(context, state, {options.host, options.key});
  if (!host) return host.error();
  RETURN_IF_ERROR(confirm(invocation, options, cluster));
  // The host may have joined again during the prompt.
  ASSIGN_OR_RETURN(const auto current, read_state(context));
  ClusterContext refreshed = context;
  refreshed.roster = read_roster(context);
  host = find_former_host(refreshed, current, {options.host, options.key});
  if (!host) return host.error();

  const auto results = uninstall_hosts(context, state, {*host}, options.wipe_data.has_value());
  (void)forget_host_key(context.state_dir, host->node);
  return print_summary(invocation, {.cluster = cluster, .hosts = results});
}

}  // namespace
}  // namespace uninstall

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const UninstallOptions& options) {
  ASSIGN_OR_RETURN(const auto state, uninstall::read_state(context));
  return options.host.empty()
             ? uninstall::uninstall_cluster(invocation, options, context)
             : uninstall::uninstall_former_host(invocation, options, context, state);
}

}  // namespace skep::coordinator
