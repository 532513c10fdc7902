#include "coordinator/cli/commands/commands.h"

#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/applied_config.h"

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
  return is_any_of<CredentialsOptions, DiscardOptions, OperationAbortOptions, OperationListOptions,
                   OperationResumeOptions, OperationShowOptions, PauseOptions, RepairOptions,
                   ReplicaAddOptions, ReplicaConfirmOptions, ReplicaExportOptions,
                   ReplicaPromoteOptions, ReplicaRemoveOptions, ReplicaResumeOptions,
                   ReplicaStopOptions, ReplicaSwitchOptions, ResumeOptions, ResyncOptions,
                   RotateOptions, SchedulerOptions, StartOperationOptions>(options);
}

Result<ClusterContext> context_for(const Invocation& invocation, const CommandOptions& options) {
  if (const auto* init = std::get_if<InitOptions>(&options)) {
    ClusterContext empty;  // There is no skep.yaml yet.
    empty.config.cluster = init->cluster;
    return empty;
  }
  ConfigFindings findings;
  auto context = uses_applied_config(options) ? load_applied_context(invocation.config, &findings)
                                              : load_context(invocation.config, &findings);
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
