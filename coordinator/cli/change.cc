#include "coordinator/cli/change.h"

#include <algorithm>
#include <cstdlib>
#include <nlohmann/json.hpp>

#include "common/explanation.h"
#include "common/reasons/operations.h"
#include "coordinator/cli/applied_config.h"
#include "coordinator/cli/console/certificate.h"
#include "coordinator/cli/console/documents.h"
#include "coordinator/cli/embedded_coordinator.h"
#include "coordinator/cli/inputs/account_inputs.h"
#include "coordinator/cli/inputs/backup_setup.h"
#include "coordinator/cli/inputs/certificate_inputs.h"
#include "coordinator/cli/inputs/image_inputs.h"
#include "coordinator/cli/inputs/manager_archive.h"
#include "coordinator/cli/inputs/recovery_key.h"
#include "coordinator/cli/inputs/service_inputs.h"
#include "coordinator/cli/progress.h"
#include "coordinator/cli/render/changes/summary.h"
#include "coordinator/cli/render/status/status.h"
#include "coordinator/cli/service_client.h"
#include "coordinator/cli/state_directory.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/runtime/service/request_tracker.h"

namespace skep::coordinator {
namespace {

/// Exits immediately, so that an abandoned command does not hold the lock when the operator
/// retries. This is as safe as a crash: all progress is in the ledger.
[[noreturn]] void exit_without_parent(const std::string& resume) {
  print_stderr("skep: stopping because the parent process exited (nohup prevents this). Run `" +
               resume + "` to resume.\n");
  std::_Exit(static_cast<int>(Exit::Interrupted));
}

std::string resume_command(const Invocation& invocation, const Request& request) {
  if (request.kind() != RunKind::Operate) return retry_command(invocation);
  return retry_command({.command = "operation resume", .config = invocation.config});
}

/// A run continues any suspended operation, but must not replace the data as a side effect.
Result<void> check_no_suspended_restore(const Ledger& ledger, const Request& request) {
  if (!request.brings_up()) return {};
  for (const Operation& operation : ledger.get(fact::kOperations)) {
    if (!std::holds_alternative<RestoreParams>(operation.params) || is_final(operation.state) ||
        std::ranges::any_of(operation.steps, is_committed))
      continue;
    return refusal(Reason::OperationInProgress, "a restore was interrupted. Nothing was changed",
                   {.fix = {"skep operation abort  # keeps the present data",
                            "skep operation resume  # or replace it"}});
  }
  return {};
}

int report_locked(const Invocation& invocation, const std::string& cluster,
                  const LockHolder& holder) {
  if (invocation.json) {
    print_json(locked_json(invocation.command, cluster, SystemClock().now().utc, holder));
  } else {
    print_stderr(locked_text(cluster, holder, progress_style(invocation)));
  }
  return static_cast<int>(Exit::Locked);
}

}  // namespace

bool replaces_machines(const Request& request) {
  return request.operation<ReplaceParams>() != nullptr;
}

bool applies_config(const Request& request, const View& view) {
  return view.recovering || (request.kind() == RunKind::Up && !view.error && !view.rebuild.pending);
}

Result<View> execute_request(const ClusterContext& context, CoordinatorLock& lock, Ledger& ledger,
                             const Request& request, const RunHooks& hooks) {
  Result<void> prepared;
  if (request.brings_up())
    prepared = check_config_change(context, ledger, request.options<UpRequest>().rebuild);
  if (replaces_machines(request)) prepared = save_machine_settings(context);
  if (prepared) prepared = check_needed_archives(context, ledger, request);
  if (!prepared) return std::move(prepared).error();
  ClusterContext effective = context;
  if (request.maintains() || request.options<RecordRequest>().data_report)
    effective.config = operating_config(context);
  ASSIGN_OR_RETURN(effective.config.image_sources, load_image_sources(effective));

  std::optional<Result<void>> saved;
  const auto on_view = [&](const View& view) {
    if (!saved && applies_config(request, view)) saved = save_applied_config(context);
    lock.publish(view);
    hooks.on_view(view);
  };
  const auto should_stop = [&] {
    // A recovery is too urgent to stop for a failure to save. That is reported at the end.
    const bool save_failed = saved && !*saved && request.kind() == RunKind::Up;
    return hooks.should_stop() || lock.hand_over_requested() || save_failed;
  };
  auto view =
      run_coordinator(effective, ledger, request, {on_view, should_stop, lock.descriptor()});
  if (view) save_bring_up(context.state_dir, *view);
  if (saved && !*saved) return saved->error();
  if (!view || !view->interrupted || !lock.hand_over_requested()) return view;
  return refusal(Reason::OperationAborted, "`skep operation abort` has taken over operation " +
                                               std::to_string(view->followed_operation));
}

std::string describe_last_stopped(const Ledger& ledger) {
  const auto node = ledger.get(fact::kLastStoppedNode);
  const auto position = ledger.facts().find(fact::kLastStoppedPosition);
  if (node.empty()) return "";
  return node.value + (position ? " at " + to_string(*position) : "");
}

std::variant<CoordinatorLock, int> acquire_lock(const Invocation& invocation,
                                                const ClusterContext& context) {
  const std::string& cluster = context.config.cluster;
  if (auto created = create_state_directory(context); !created)
    return fail(invocation, cluster, created.error());
  if (auto allowed = check_state_access(context); !allowed)
    return fail(invocation, cluster, allowed.error());
  auto lock = CoordinatorLock::acquire_for_change(
      context.state_dir,
      current_process_holder("skep " + invocation.command, SystemClock().now().utc));
  if (lock) return std::move(*lock);
  if (lock.error().code != Code::Unavailable) return fail(invocation, cluster, lock.error());
  const LockHolder holder =
      read_holder(context.state_dir).value_or(LockHolder{.command = "another command"});
  return report_locked(invocation, cluster, holder);
}

std::optional<int> discard_pending_request(const Invocation& invocation,
                                           const ClusterContext& context) {
  if (!has_ledger(context)) return std::nullopt;
  auto ledger = open_ledger(context);
  if (!ledger) return fail(invocation, context.config.cluster, ledger.error());
  auto dropped = abandon_request(**ledger);
  if (!dropped) return fail(invocation, context.config.cluster, dropped.error());
  if (!dropped->empty()) {
    print_stderr("skep: the service was stopped during `" + *dropped +
                 "`. It will not resume that request after this `skep " + invocation.command +
                 "`.\n");
  }
  return std::nullopt;
}

std::variant<CoordinatorLock, int> acquire_lock_for_change(const Invocation& invocation,
                                                           const ClusterContext& context) {
  auto acquired = acquire_lock(invocation, context);
  if (std::holds_alternative<int>(acquired)) return acquired;
  if (const auto status = discard_pending_request(invocation, context)) return *status;
  return acquired;
}

namespace {

Result<ChangeResult> run_change_in_process(const Invocation& invocation,
                                           const ClusterContext& context, CoordinatorLock& lock,
                                           const Request& request) {
  ASSIGN_OR_RETURN(auto ledger, open_ledger(context));
  RETURN_IF_ERROR(check_no_suspended_restore(*ledger, request));
  lock.publish(*ledger);
  catch_interrupts();
  ProgressDisplay progress(invocation, request.kind());
  ParentMonitor parent;
  const auto on_view = [&](const View& view) { progress.show(sanitize_view(view)); };
  const auto should_stop = [&] {
    const Tick now = SystemClock().now().tick;
    lock.pump(now);
    if (parent.has_exited(now)) exit_without_parent(resume_command(invocation, request));
    return interrupted();
  };
  auto view = execute_request(context, lock, *ledger, request, {on_view, should_stop});
  progress.clear();
  if (!view) return std::move(view).error();
  return ChangeResult{.view = sanitize_view(std::move(*view)),
                      .last_stopped = sanitize(describe_last_stopped(*ledger))};
}

}  // namespace

std::variant<ChangeResult, int> run_change(const Invocation& invocation,
                                           const ClusterContext& context, const Request& request) {
  const std::string& cluster = context.config.cluster;
  const std::vector<std::string> fix{
      request.kind() == RunKind::Operate ? "skep operation show" : retry_command(invocation)};
  if (request.kind() == RunKind::Up) {
    copy_manager_archive(context);
    if (auto copied = copy_account_inputs(context); !copied)
      return fail(invocation, cluster, copied.error());
    if (auto copied = copy_backup_inputs(context); !copied)
      return fail(invocation, cluster, copied.error());
    if (auto copied = copy_certificate_inputs(context); !copied)
      return fail(invocation, cluster, copied.error());
    if (auto copied = copy_console_certificate(context); !copied)
      return fail(invocation, cluster, copied.error());
    if (auto ensured = ensure_recovery_key(context); !ensured)
      return fail(invocation, cluster, ensured.error());
  }
  if (request.kind() == RunKind::Up || replaces_machines(request)) {
    if (auto copied = copy_registry_passwords(context); !copied)
      return fail(invocation, cluster, copied.error());
    if (auto copied = refresh_provider_files(context); !copied)
      return fail(invocation, cluster, copied.error());
  }
  auto submission = submit_to_service(context, request);
  if (!submission && submission.error().code == Code::Refused)
    return fail(invocation, cluster, submission.error());
  if (!submission) return fail(invocation, cluster, submission.error(), fix);
  if (submission->holder) return report_locked(invocation, cluster, *submission->holder);
  if (submission->request_number != 0) {
    auto followed = follow_request(invocation, context, submission->request_number, request.kind());
    if (!followed) return fail(invocation, cluster, followed.error(), fix);
    return std::move(*followed);
  }
  auto acquired = acquire_lock_for_change(invocation, context);
  if (const int* status = std::get_if<int>(&acquired)) return *status;
  auto changed =
      run_change_in_process(invocation, context, std::get<CoordinatorLock>(acquired), request);
  if (!changed) return fail(invocation, cluster, changed.error(), fix);
  return std::move(*changed);
}

int exit_status(const View& view, bool succeeded) {
  if (view.interrupted) return static_cast<int>(Exit::Interrupted);
  if (view.error) return static_cast<int>(exit_for(view.error->code));
  return static_cast<int>(succeeded ? Exit::Success : Exit::Failed);
}

int print_up_result(const Invocation& invocation, const ChangeResult& changed) {
  const int exit_code = exit_status(changed.view, has_reached_target(changed.view));
  if (invocation.json) {
    print_json(up_json(changed.view, exit_code));
  } else {
    print(up_summary_text(changed.view, result_style(invocation), retry_command(invocation),
                          changed.via_service));
  }
  return exit_code;
}

}  // namespace skep::coordinator
