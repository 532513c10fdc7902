#include "coordinator/cli/change.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <nlohmann/json.hpp>

#include "common/explanation.h"
#include "common/random.h"
#include "common/reasons/operations.h"
#include "common/strings.h"
#include "coordinator/api/control/request_text.h"
#include "coordinator/backup/recovery_key.h"
#include "coordinator/backup/setup.h"
#include "coordinator/cli/progress.h"
#include "coordinator/cli/service_client.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/cluster/context_hosts.h"
#include "coordinator/cluster/service_inputs.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/inputs/account_inputs.h"
#include "coordinator/inputs/certificate_inputs.h"
#include "coordinator/inputs/console_certificate.h"
#include "coordinator/inputs/image_inputs.h"
#include "coordinator/inputs/manager_archive.h"
#include "coordinator/inputs/option_file_inputs.h"
#include "coordinator/policy/recovery/restore.h"
#include "coordinator/render/changes/summary.h"
#include "coordinator/render/status/status.h"
#include "coordinator/service/request_tracker.h"

namespace skep::coordinator {
namespace {

constexpr Duration kCommandReportInterval{1'000};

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

std::vector<std::string> unfinished_commands(const Ledger& ledger, bool aborted_too) {
  std::vector<std::string> tokens;
  for (const Operation& operation : ledger.get(fact::kOperations)) {
    const auto* params = std::get_if<CommandParams>(&operation.params);
    if (params != nullptr && (aborted_too || !operation.failure)) tokens.push_back(params->token);
  }
  return tokens;
}

/// Discards the request that a stopped service left unfinished. Otherwise the service could
/// resume it days later and undo the changes made in the meantime.
Result<void> discard_pending_request(const Invocation& invocation, const ClusterContext& context) {
  if (!has_ledger(context)) return {};
  ASSIGN_OR_RETURN(auto ledger, open_ledger(context));
  ASSIGN_OR_RETURN(auto dropped, abandon_request(*ledger));
  if (!dropped.empty()) {
    print_stderr("skep: the service was stopped during `" + dropped +
                 "`. It will not resume that request after this `skep " + invocation.command +
                 "`.\n");
  }
  return {};
}

}  // namespace

Result<CoordinatorLock> acquire_lock(const Invocation& invocation, const ClusterContext& context) {
  const std::string& cluster = context.config.cluster;
  RETURN_IF_ERROR(create_state_directory(context));
  RETURN_IF_ERROR(check_state_access(context));
  auto lock = CoordinatorLock::acquire_for_change(
      context.state_dir,
      current_process_holder("skep " + invocation.command, SystemClock().now().utc));
  if (lock) return std::move(*lock);
  if (lock.error().code != Code::Unavailable) return lock.error();
  const LockHolder holder =
      read_holder(context.state_dir).value_or(LockHolder{.command = "another command"});
  return locked_error(cluster, holder);
}

Result<CoordinatorLock> acquire_lock_for_change(const Invocation& invocation,
                                                const ClusterContext& context) {
  ASSIGN_OR_RETURN(auto acquired, acquire_lock(invocation, context));
  RETURN_IF_ERROR(discard_pending_request(invocation, context));
  return acquired;
}

namespace {

Result<ChangeResult> run_change_in_process(const Invocation& invocation,
                                           const ClusterContext& context, CoordinatorLock& lock,
                                           const Request& request) {
  ASSIGN_OR_RETURN(auto ledger, open_ledger(context));
  if (request.brings_up()) RETURN_IF_ERROR(check_no_suspended_restore(ledger->facts()));
  // A ledger that cannot be written fails the run itself, with a better message.
  const Peer self{.pid = ::getpid(), .uid = ::getuid()};
  if (const auto event = request_event(request, self, SystemClock().now().utc))
    (void)ledger->record(*event);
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

Result<ChangeResult> run_change(const Invocation& invocation, const ClusterContext& context,
                                const Request& request) {
  const std::string& cluster = context.config.cluster;
  const std::vector<std::string> fix{
      request.kind() == RunKind::Operate ? "skep operation show" : retry_command(invocation)};
  if (request.applies_edits()) RETURN_IF_ERROR(copy_option_files(context));
  if (request.applies_inputs()) {
    copy_manager_archive(context);
    RETURN_IF_ERROR(copy_account_inputs(context));
    RETURN_IF_ERROR(copy_backup_inputs(context));
    RETURN_IF_ERROR(copy_certificate_inputs(context));
    RETURN_IF_ERROR(copy_console_certificate(context));
    RETURN_IF_ERROR(ensure_recovery_key(context));
  }
  if (request.applies_inputs() || replaces_machines(request)) {
    RETURN_IF_ERROR(copy_registry_passwords(context));
    RETURN_IF_ERROR(refresh_provider_files(context));
    RETURN_IF_ERROR(submit_hosts(context));
  }
  auto submission = submit_to_service(context, request);
  if (!submission && submission.error().code == Code::Refused) return submission.error();
  if (!submission) return with_fix(submission.error(), fix);
  if (submission->holder) return locked_error(cluster, *submission->holder);
  if (const std::uint64_t number = submission->request_number; number != 0)
    return with_fix(follow_request(invocation, context, number, request.kind()), fix);
  ASSIGN_OR_RETURN(auto lock, acquire_lock_for_change(invocation, context));
  return with_fix(run_change_in_process(invocation, context, lock, request), fix);
}

Result<void> CommandOperation::report(const std::string& activity) {
  const Tick now = SystemClock().now().tick;
  if (!verdict_ || (reported_at_ && now - *reported_at_ < kCommandReportInterval)) return verdict_;
  reported_at_ = now;
  file_.set_activity(activity);
  if (!contains(unfinished_commands(ledger_, /*aborted_too=*/false), token_)) {
    verdict_ = refusal(Reason::OperationAborted,
                       "the operation was aborted, or a restore has replaced the data",
                       {.fix = {"skep operation list"}});
  }
  return verdict_;
}

Result<void> run_as_operation(const Invocation& invocation, const ClusterContext& context,
                              CommandParams params,
                              const std::function<Result<void>(CommandOperation&)>& work) {
  params.command = "skep " + invocation.command;
  params.pid = ::getpid();
  params.token = fmt::format("{:016x}", SystemRandom().next());
  ASSIGN_OR_RETURN(const auto ledger, open_ledger(context));
  ASSIGN_OR_RETURN(auto file, CommandFile::create(context.state_dir, params.token));

  const auto started = run_change(invocation, context, CommandRequest{params});
  restore_interrupts();
  Result<void> result;
  if (!started || started->view.error) {
    result = started ? *started->view.error : started.error();
  } else {
    CommandOperation operation(file, *ledger, params.token);
    result = work(operation);
  }
  file.finish(result);

  // A service notices the end by itself. If this fails, the next coordinator does.
  if (started && !started->view.error && !started->via_service && !interrupted())
    (void)run_change(invocation, context, CommandRequest{});
  remove_command_files(context.state_dir, unfinished_commands(*ledger, /*aborted_too=*/true));
  return result;
}

int exit_status(const View& view, bool succeeded) {
  if (view.interrupted) return static_cast<int>(Exit::Interrupted);
  if (view.error) return static_cast<int>(exit_for(view.error->code));
  return static_cast<int>(succeeded ? Exit::Success : Exit::Failed);
}

int print_up_result(const Invocation& invocation, const ChangeResult& changed) {
  const int exit_code = exit_status(changed.view, has_reached_target(changed.view));
  return print_result(invocation, render_json(up_fields, changed.view, exit_code),
                      up_summary_text(changed.view, result_style(invocation),
                                      retry_command(invocation), changed.via_service),
                      exit_code);
}

}  // namespace skep::coordinator
