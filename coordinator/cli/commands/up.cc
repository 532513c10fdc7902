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
#include "coordinator/cli/cancellation.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/commands/replica/seed.h"
#include "coordinator/cli/preflight.h"
#include "coordinator/cli/purchase.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/config/hosts_from.h"
#include "coordinator/embedded/cluster_reader.h"
#include "coordinator/inputs/certificate_inputs.h"
#include "coordinator/pki/client_certificate.h"
#include "coordinator/policy/recovery/resync.h"
#include "coordinator/policy/swarm/swarm.h"
#include "coordinator/render/backup/status.h"
#include "coordinator/render/check.h"
#include "coordinator/render/credentials.h"

namespace skep::coordinator {
namespace {

/// Sets UpRequest::confirmed_removals. --yes is not enough, because
/// this destroys data.
Result<void> confirm_removals(const UpOptions& options, const Config& config, const View& view,
                              UpRequest& request) {
  std::vector<std::string> names;
  for (const NodeView& node : view.nodes) {
    if (node.listing != Listing::Deleted) continue;
    request.confirmed_removals.push_back(node.name);
    const std::string name = configured_name(node.name).value;
    if (!contains(names, name)) names.push_back(name);
  }
  RETURN_IF_ERROR(check_no_unique_rows(view, request.confirmed_removals));
  const std::string source = find_hosts_from(config) == nullptr ? "skep.yaml" : "hosts_from";
  print_stderr(source + " no longer lists " + join(names, ", ") + ".\n");
  const std::string question =
      view.capabilities.manages_machines
          ? "Removing a node destroys its machine and its copy of the data."
          : "Removing a node takes its host out of the cluster permanently.";
  const std::string phrase = "remove " + join(names, " ") + " from " + view.cluster;
  if (confirm_phrase(options.confirm, question, phrase)) return {};
  return not_confirmed(view.cluster, "--confirm \"" + phrase + "\"", options.confirm);
}

/// With another account's credentials, Skep would forget machines that are still being billed.
Result<void> check_billing_account(const ClusterContext& context,
                                   const std::vector<NodeId>& machines) {
  if (!context.config.capabilities.billed) return {};
  ASSIGN_OR_RETURN(const auto view, read_view(context));
  return refuse_if_wrong_account(context, view, machines);
}

/// Sets UpRequest::backup_confirmed.
Result<void> confirm_backup(const Invocation& invocation, const View& view, UpRequest& request) {
  Error error = *view.error;
  error.explanation.fix.clear();
  request.backup_confirmed =
      prompt_for_phrase(error_text(error, progress_style(invocation)), "I have a backup");
  if (request.backup_confirmed) return {};
  return with_fix(error, {"Take a backup. Then confirm at the prompt, or pass --have-backup"});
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

/// Checks what exists or is known before the run.
Result<void> check_in_advance(const Invocation& invocation, const ClusterContext& context) {
  if (!has_ledger(context)) {
    const auto warnings = swarm_policy(context.config.swarm).warnings();
    print_stderr(check_problems_text(warnings, progress_style(invocation)));
  }
  if (!context.config.capabilities.manages_machines) return check_new_hosts(invocation, context);
  ASSIGN_OR_RETURN(const auto machines, machines_to_buy(context));
  return check_before_buying(invocation, context, machines);
}

}  // namespace

Result<UpRequest> prepare_up(const Invocation& invocation, const ClusterContext& context,
                             const UpOptions& options) {
  RETURN_IF_ERROR(check_certificate_inputs(context));
  // The coordinator checks the machines that it creates, and hosts whose keys this user cannot
  // read.
  const bool checks_here = !options.skip_checks && check_state_access(context);
  if (checks_here) RETURN_IF_ERROR(check_in_advance(invocation, context));
  const bool hosts_checked = checks_here && !context.config.capabilities.manages_machines;
  ASSIGN_OR_RETURN(auto approved, approve_missing_machines(invocation, context, options.order));
  return UpRequest{.until = options.until,
                   .lose_after = options.lose_after,
                   .approved_orders = std::move(approved),
                   .backup_confirmed = options.have_backup,
                   .skip_checks = options.skip_checks || hosts_checked};
}

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const UpOptions& options) {
  if (!invocation.yes && !stdin_is_terminal()) {
    return refusal(Reason::ConfirmationRequired,
                   "`skep up` requires --yes when there is no terminal; nothing was changed",
                   {.fix = {"skep plan", retry_command(invocation) + " --yes"}});
  }
  ASSIGN_OR_RETURN(auto request, prepare_up(invocation, context, options));
  if (is_unseeded_replica(context)) {
    ASSIGN_OR_RETURN(const auto seeded, seed_new_replica(invocation, context, request));
    const bool stops_early = options.until < protocol::Stage::Serving;
    if (stops_early || exit_status(seeded.view, true) != 0)
      return print_up_result(invocation, seeded);
  }
  const bool edited = can_read_applied_config(context) && !is_applied(context);

  // The coordinator knows which confirmations it needs, and asks before it changes anything.
  for (bool removals_confirmed = false;;) {
    ASSIGN_OR_RETURN(const auto result, run_change(invocation, context, request));
    const View& view = result.view;
    const ReasonCode reason = view.error ? view.error->reason : Reason::None;
    if (reason == Reason::RemovalNotConfirmed && !removals_confirmed) {
      RETURN_IF_ERROR(confirm_removals(options, context.config, view, request));
      RETURN_IF_ERROR(check_billing_account(context, request.confirmed_removals));
      removals_confirmed = true;
    } else if (reason == Reason::BackupNotConfirmed && !request.backup_confirmed) {
      RETURN_IF_ERROR(confirm_backup(invocation, view, request));
    } else if (const auto rejected = find_rejected_engine_settings(view)) {
      return *rejected;
    } else {
      const int status = print_up_result(invocation, result);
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
