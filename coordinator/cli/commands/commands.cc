#include "coordinator/cli/commands/commands.h"

#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/cluster/context_hosts.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/inputs/host_inputs.h"

namespace skep::coordinator {
namespace {

template <typename... Each>
bool is_any_of(const CommandOptions& options) {
  return (std::holds_alternative<Each>(options) || ...);
}

/// These commands must work while skep.yaml is half edited, and must not apply its edits.
bool uses_applied_config(const CommandOptions& options) {
  if (const auto* serve = std::get_if<ServeOptions>(&options))
    return !serve->install && serve->export_file.empty();
  // Only --listen can need a certificate that has not been applied.
  if (const auto* ui = std::get_if<UiOptions>(&options)) return !ui->listen;
  return is_any_of<CredentialsOptions, DiscardOptions, DiskEncryptOptions, DiskPassphraseOptions,
                   OperationAbortOptions, OperationListOptions, OperationResumeOptions,
                   OperationShowOptions, PauseOptions, RepairOptions, ReplicaAddOptions,
                   ReplicaConfirmOptions, ReplicaExportOptions, ReplicaPromoteOptions,
                   ReplicaRemoveOptions, ReplicaResumeOptions, ReplicaStopOptions,
                   ReplicaSwitchOptions, ResumeOptions, ResyncOptions, RotateOptions,
                   SchedulerOptions, StartOperationOptions>(options);
}

/// These commands must work on a new machine that has only skep.yaml, or must run nothing.
bool needs_no_hosts(const CommandOptions& options, const ClusterContext& context) {
  if (const auto* serve = std::get_if<ServeOptions>(&options)) return !serve->export_file.empty();
  if (const auto* check = std::get_if<CheckOptions>(&options)) return check->config_only;
  if (is_any_of<BackupEventsOptions, BackupListOptions, BackupVerifyOptions>(options))
    return !has_ledger(context);
  return is_any_of<StateImportOptions, StateRestoreOptions>(options);
}

/// Loads skep.yaml. With `hosts_from`, only the commands that bring in hosts ask its source.
Result<ClusterContext> load_for_command(const Invocation& invocation, const CommandOptions& options,
                                        ConfigFindings& findings) {
  if (uses_applied_config(options)) return load_applied_context(invocation.config, &findings);
  ASSIGN_OR_RETURN(auto context, load_context_without_hosts(invocation.config, &findings));
  if (needs_no_hosts(options, context)) return context;
  if (is_any_of<CheckOptions, PlanOptions, UpOptions>(options))
    return with_current_hosts(context, OnSourceFailure::Fail, findings);
  // These may need a new host or its key, but are also needed when much else is broken.
  if (is_any_of<AdoptOptions, RebuildOptions, ReplaceOptions, RestoreOptions, ServeOptions>(
          options))
    return with_current_hosts(context, OnSourceFailure::UseRecordedHosts, findings);
  return with_recorded_hosts(context, &findings);
}

Result<ClusterContext> context_for(const Invocation& invocation, const CommandOptions& options) {
  if (const auto* init = std::get_if<InitOptions>(&options)) {
    ClusterContext empty;  // There is no skep.yaml yet.
    empty.config.cluster = init->cluster;
    return empty;
  }
  ConfigFindings findings;
  auto context = load_for_command(invocation, options, findings);
  if (!findings.errors.empty())
    return report_config_errors(invocation, findings.file, findings.errors);
  if (is_any_of<CheckOptions, PlanOptions, RebuildOptions, UpOptions>(options))
    print_stderr(config_warnings_text(findings.file, findings.warnings));
  return context;
}

}  // namespace

int run_command(const Invocation& invocation, const CommandOptions& options) {
  const auto context = context_for(invocation, options);
  if (!context) return report_error(invocation, "", context.error());
  const Result<int> status =
      std::visit([&](const auto& typed) { return execute(invocation, *context, typed); }, options);
  return status ? *status : report_error(invocation, context->config.cluster, status.error());
}

}  // namespace skep::coordinator
