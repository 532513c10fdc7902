// skep up: creates or updates the cluster to match skep.yaml.

#include "coordinator/cli/commands/up.h"

#include <cerrno>
#include <cstdlib>
#include <utility>

#include "common/explanation.h"
#include "common/machine_name.h"
#include "common/reasons/commands.h"
#include "common/reasons/docker.h"
#include "common/reasons/operations.h"
#include "common/strings.h"
#include "coordinator/cli/applied_config.h"
#include "coordinator/cli/cancellation.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/cluster_reader.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/inputs/certificate_inputs.h"
#include "coordinator/cli/nodes/host_checks.h"
#include "coordinator/cli/purchase.h"
#include "coordinator/cli/render/backup/status.h"
#include "coordinator/cli/render/check.h"
#include "coordinator/cli/render/credentials.h"
#include "coordinator/cli/state_directory.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/pki/client_certificate.h"
#include "coordinator/policy/recovery/resync.h"
#include "coordinator/policy/swarm/swarm.h"

namespace skep::coordinator {
namespace {

/// Sets UpRequest::confirmed_removals, or returns the exit status. --yes is not enough, because
/// this destroys data.
std::optional<int> confirm_removals(const Invocation& invocation, const UpOptions& options,
                                    const View& view, UpRequest& request) {
  std::vector<std::string> names;
  for (const NodeView& node : view.nodes) {
    if (node.listing != Listing::Deleted) continue;
    request.confirmed_removals.push_back(node.name);
    const std::string name = configured_name(node.name).value;
    if (!contains(names, name)) names.push_back(name);
  }
  if (auto ok = check_no_unique_rows(view, request.confirmed_removals); !ok)
    return fail(invocation, view.cluster, ok.error());
  print_stderr("skep.yaml no longer lists " + join(names, ", ") + ".\n");
  const std::string question =
      view.capabilities.manages_machines
          ? "Removing a node destroys its machine and its copy of the data."
          : "Removing a node takes its host out of the cluster permanently.";
  const std::string phrase = "remove " + join(names, " ") + " from " + view.cluster;
  if (confirm_phrase(options.confirm, question, phrase)) return std::nullopt;
  return refuse_unconfirmed(invocation, view.cluster, "--confirm \"" + phrase + "\"",
                            options.confirm);
}

/// With another account's credentials, Skep would forget machines that are still being billed.
std::optional<int> check_billing_account(const Invocation& invocation,
                                         const ClusterContext& context,
                                         const std::vector<NodeId>& machines) {
  if (!context.config.capabilities.billed) return std::nullopt;
  const auto view = read_view(context);
  if (!view) return fail(invocation, context.config.cluster, view.error());
  return refuse_if_wrong_account(invocation, context, *view, machines);
}

/// Sets UpRequest::backup_confirmed, or returns the exit status.
std::optional<int> confirm_backup(const Invocation& invocation, const View& view,
                                  UpRequest& request) {
  Error error = *view.error;
  error.explanation.fix.clear();
  request.backup_confirmed =
      prompt_for_phrase(error_text(error, progress_style(invocation)), "I have a backup");
  if (request.backup_confirmed) return std::nullopt;
  return fail(invocation, view.cluster, error,
              {"Take a backup. Then confirm at the prompt, or pass --have-backup"});
}

/// Such a node serves with its previous settings, so the run itself has succeeded.
std::optional<Error> find_rejected_engine_settings(const View& view) {
  if (view.error) return std::nullopt;
  for (const NodeView& node : view.nodes) {
    for (const ReconcilerView& step : node.reconcilers) {
      if (step.reason == Reason::EngineSettingsRejected)
        return refusal(step.reason, node.name.value + ": " + step.message, step.explanation);
    }
  }
  return std::nullopt;
}

/// The password and the CA are in the state directory, which the operator may need sudo to read.
std::string connect_hint(const Invocation& invocation, const ClusterContext& context,
                         const View& view) {
  const bool sudo = std::getenv("SUDO_USER") != nullptr || !check_state_access(context);
  const std::string skep =
      shell_word(program_invocation_name) +
      (invocation.config.empty() ? "" : " -c " + shell_word(invocation.config));
  return connect_hint_text(context.config, view, client_ca_path(context.state_dir), skep, sudo);
}

/// Checks what exists or is known before the run. Returns the exit status if a check fails.
std::optional<int> check_in_advance(const Invocation& invocation, const ClusterContext& context) {
  if (!has_ledger(context)) {
    const auto warnings = swarm_policy(context.config.swarm).warnings();
    print_stderr(check_problems_text(warnings, progress_style(invocation)));
  }
  if (!context.config.capabilities.manages_machines) return check_new_hosts(invocation, context);
  const auto machines = machines_to_buy(context);
  if (!machines) return fail(invocation, context.config.cluster, machines.error());
  return check_before_buying(invocation, context, *machines);
}

}  // namespace

std::variant<UpRequest, int> prepare_up(const Invocation& invocation, const ClusterContext& context,
                                        const UpOptions& options) {
  if (const auto valid = check_certificate_inputs(context); !valid)
    return fail(invocation, context.config.cluster, valid.error());
  // The coordinator checks the machines that it creates, and hosts whose keys this user cannot
  // read.
  const bool checks_here = !options.skip_checks && check_state_access(context);
  if (const auto status = checks_here ? check_in_advance(invocation, context) : std::nullopt)
    return *status;
  const bool hosts_checked = checks_here && !context.config.capabilities.manages_machines;
  auto approved = approve_missing_machines(invocation, context, options.order);
  if (const int* status = std::get_if<int>(&approved)) return *status;
  return UpRequest{.until = options.until,
                   .lose_after = options.lose_after,
                   .approved_orders = std::move(std::get<OrderApproval>(approved)),
                   .backup_confirmed = options.have_backup,
                   .skip_checks = options.skip_checks || hosts_checked};
}

int run_command(const Invocation& invocation, const UpOptions& options) {
  auto loaded = load_context(invocation, ConfigWarnings::Show);
  if (const int* status = std::get_if<int>(&loaded)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  if (!invocation.yes && !stdin_is_terminal()) {
    return refuse(invocation, context.config.cluster, Reason::ConfirmationRequired,
                  "`skep up` requires --yes when there is no terminal; nothing was changed",
                  {"skep plan", retry_command(invocation) + " --yes"});
  }
  auto prepared = prepare_up(invocation, context, options);
  if (const int* status = std::get_if<int>(&prepared)) return *status;
  UpRequest& request = std::get<UpRequest>(prepared);
  const bool edited = can_read_applied_config(context) && !is_applied(context);

  // The coordinator knows which confirmations it needs, and asks before it changes anything.
  for (bool removals_confirmed = false;;) {
    const auto result = run_change(invocation, context, request);
    if (const int* status = std::get_if<int>(&result)) return *status;
    const View& view = std::get<ChangeResult>(result).view;
    const ReasonCode reason = view.error ? view.error->reason : Reason::None;
    if (reason == Reason::RemovalNotConfirmed && !removals_confirmed) {
      if (const auto status = confirm_removals(invocation, options, view, request)) return *status;
      if (const auto status =
              check_billing_account(invocation, context, request.confirmed_removals))
        return *status;
      removals_confirmed = true;
    } else if (reason == Reason::BackupNotConfirmed && !request.backup_confirmed) {
      if (const auto status = confirm_backup(invocation, view, request)) return *status;
    } else if (const auto rejected = find_rejected_engine_settings(view)) {
      return fail(invocation, view.cluster, *rejected);
    } else {
      const int status = print_up_result(invocation, std::get<ChangeResult>(result));
      if (status != 0 || invocation.json || !view.serving) return status;
      if (!context.config.backup.declined) print_stderr(backup_warnings_text(view.backups));
      if (view.changes > 0) {
        print(connect_hint(invocation, context, view));
      } else if (edited && is_applied(context)) {
        // Sections such as `watch` and `console` change nothing on the nodes.
        print("The edits of " + context.file + " have been applied.\n");
      }
      return status;
    }
  }
}

}  // namespace skep::coordinator
