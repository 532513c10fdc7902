// skep state export, import and restore, and skep promote: move the ledger, secrets and CA to
// another machine.

#include "common/reasons/state.h"

#include <filesystem>
#include <functional>

#include "common/files.h"
#include "common/random.h"
#include "common/reasons/commands.h"
#include "coordinator/backup/recovery_key.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/export_file.h"
#include "coordinator/cli/passphrase.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/render/results.h"
#include "coordinator/service/install/install.h"
#include "coordinator/service/standby/standby.h"
#include "coordinator/state/encryption.h"
#include "coordinator/state/state_file.h"
#include "coordinator/state/transfer.h"

namespace skep::coordinator {
namespace {

int print_state_result(const Invocation& invocation, const std::string& file,
                       const std::string& cluster, const std::string& message,
                       const std::string& next) {
  return print_result(invocation,
                      command_json(invocation, cluster, state_file_fields, file, message),
                      message + "\n" + next_steps({next}));
}

bool path_exists(const std::string& path) {
  std::error_code ec;
  return std::filesystem::exists(path, ec);
}

std::string describe_standby(const PromotionPlan& plan) {
  const std::string service = plan.is_ledger    ? "This machine has been monitoring the cluster."
                              : plan.is_managed ? "The service is running."
                                                : "No service is connected to the nodes.";
  if (plan.doubt.empty()) return service + " This standby has the current state.";
  return service + " This standby may be outdated: " + plan.doubt + ".";
}

Result<void> promote(const Invocation& invocation, const ClusterContext& context,
                     const PromotionPlan& plan) {
  if (!plan.is_ledger) {
    ASSIGN_OR_RETURN(const auto lock, acquire_lock(invocation, context));
    return promote_copy(context, plan);
  }
  ASSIGN_OR_RETURN(const auto result,
                   run_change(invocation, context, RecordRequest{.promote_to = plan.term}));
  return result.view.error ? *result.view.error : Result<void>{};
}

/// Imports the state that `obtain` returns. `file` is the export or the recovery key.
Result<int> take_over_state(const Invocation& invocation, const ClusterContext& context,
                            const std::string& file,
                            const std::function<Result<StateFile>()>& obtain) {
  const std::string& cluster = context.config.cluster;
  RETURN_IF_ERROR(check_state_access(context));
  if (has_ledger(context)) {
    return refusal(
        Reason::LedgerExists, "cannot import: " + context.state_dir + " already has a ledger",
        {.fix = {"If it is damaged or outdated, move " + context.state_dir + "/ledger.db* away.",
                 retry_command(invocation)}});
  }
  ASSIGN_OR_RETURN(const auto state, obtain());
  RETURN_IF_ERROR(check_same_cluster(context, state));
  ASSIGN_OR_RETURN(const auto lock, acquire_lock_for_change(invocation, context));
  SystemRandom random;
  ASSIGN_OR_RETURN(const auto term, import_state(context.state_dir, state, random));
  return print_state_result(
      invocation, file, cluster,
      "Imported the state of " + cluster + " from " + format_rfc3339(state.at) +
          " (coordinator term " + std::to_string(term) +
          "). Once contacted, the nodes stop accepting the previous coordinator.",
      "skep up");
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const StateExportOptions& options) {
  const std::string& cluster = context.config.cluster;
  if (!has_ledger(context)) {
    return refusal(Reason::ClusterNotCreated,
                   "nothing to export: the cluster has not been created yet", {.fix = {"skep up"}});
  }
  if (path_exists(options.file)) {
    return refusal(Reason::FileExists, options.file + " already exists",
                   {.fix = {"Choose another file name."}});
  }
  const bool encrypt = options.encrypt || !options.passphrase_file.empty();
  ASSIGN_OR_RETURN(const auto passphrase,
                   encrypt ? read_new_passphrase(options.passphrase_file) : Secret{});
  ASSIGN_OR_RETURN(auto ledger, read_ledger(context));
  ASSIGN_OR_RETURN(const auto state,
                   export_state(context.state_dir, cluster, *ledger, SystemClock().now().utc));
  ASSIGN_OR_RETURN(const auto bytes,
                   encrypt ? encrypt_export(encode(state), passphrase) : encode(state));
  RETURN_IF_ERROR(replace_file(options.file, bytes, 0600));
  return print_state_result(
      invocation, options.file, cluster,
      "Exported the state of " + cluster + " to " + options.file +
          (encrypt ? ". It is encrypted, and cannot be restored without the passphrase."
                   : ". Anyone who can read this file has full control of the cluster. To "
                     "protect an export with a passphrase, add --encrypt."),
      "skep state import FILE  # to restore it, next to a copy of " + context.file);
}

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const StateImportOptions& options) {
  return take_over_state(invocation, context, options.file, [&] {
    return read_export(options.file, options.passphrase_file,
                       {"skep state adopt  # rebuilds the state from the nodes instead"});
  });
}

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const StateRestoreOptions& options) {
  return take_over_state(invocation, context, options.recovery_key,
                         [&] { return fetch_saved_state(context, options.recovery_key); });
}

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const PromoteOptions& options) {
  const std::string& cluster = context.config.cluster;
  ASSIGN_OR_RETURN(const auto plan, plan_promotion(context));
  if (!needs_promotion(context, plan)) {
    return print_state_result(invocation, "", cluster,
                              "This machine already manages " + cluster + ".", "skep status");
  }
  if (options.dry_run)
    return print_state_result(invocation, "", cluster, describe_standby(plan), "skep promote");
  if (!options.force) RETURN_IF_ERROR(check_promotion(plan));
  RETURN_IF_ERROR(promote(invocation, context, plan));
  RETURN_IF_ERROR(with_fix(restart_promoted_service(context), {"sudo skep serve --install"}));
  std::string message = "This machine now manages " + cluster + " (coordinator term " +
                        std::to_string(plan.term) + "). Any other service becomes its standby.";
  if (is_applied(context))
    return print_state_result(invocation, "", cluster, message, "skep status");
  message += "\nWarning: " + context.file +
             " differs from the cluster's settings. Bring it up to date before you run `skep up` "
             "or `skep recover`, which would apply it.";
  return print_state_result(invocation, "", cluster, message,
                            "diff " + context.file + " " + applied_config_path(context));
}

}  // namespace skep::coordinator
