#include <mutex>
#include <thread>

#include "agent/backup/commands/commands.h"
#include "agent/backup/commands/watchdog.h"
#include "agent/backup/jobs/run_job.h"
#include "agent/backup/repository/leftover_locks.h"
#include "agent/backup/repository/restic_repository.h"
#include "agent/backup/repository/retrying_repository.h"
#include "agent/backup/restic/setup.h"
#include "agent/backup/service/job_spool.h"
#include "agent/backup/service/json_file.h"
#include "agent/backup/service/service.h"
#include "protocol/backup/status.h"

namespace skep::backup {
namespace {

using protocol::BackupJobRequest;
using protocol::BackupJobStatus;

constexpr Duration kFollowInterval{100};
/// Repeating the status shows each side that the other is still there.
constexpr Duration kFollowRepeatInterval{5'000};
/// Long enough for the service to restart.
constexpr Duration kServiceStartTimeout{15'000};
constexpr Duration kJobProgressInterval{500};
constexpr std::size_t kMaxJobPhases = 32;
/// mariadb-backup keeps reading the redo log while it waits for a lock, so it never looks idle.
constexpr Duration kMaxTimeWithoutStream = std::chrono::minutes(30);

Result<void> await_service(const protocol::BackupSettings& settings) {
  for (Duration waited{0}; !is_service_alive(settings.paths); waited += kFollowInterval) {
    if (waited >= kServiceStartTimeout) return protocol::backup_service_down(settings.node);
    std::this_thread::sleep_for(kFollowInterval);
  }
  return {};
}

bool copies_backup(protocol::BackupJobKind kind) {
  using enum protocol::BackupJobKind;
  return kind == Create || kind == Verify || kind == Replay || kind == Stage || kind == Extract;
}

/// A trial has to find what a node without this one's cache would find. What a seed has cached of
/// another repository is of no further use, and so goes with the next trial.
ResticCache cache_for(const BackupJobRequest& request) {
  using enum protocol::BackupJobKind;
  const bool is_trial = request.kind == Verify || request.kind == Replay || request.kind == Read;
  return is_trial || request.seeds_site ? ResticCache::Empty : ResticCache::Shared;
}

/// Returns the settings with the repository that the job works on.
Result<protocol::BackupSettings> repository_settings(protocol::BackupSettings settings,
                                                     const BackupJobRequest& request) {
  if (!request.seeds_site) return settings;
  // Staging only reads, because nothing is recorded in the repository of another cluster.
  if (request.kind != protocol::BackupJobKind::Stage || !settings.backup.seed_repository)
    return Error{Code::Invalid, "the job has no repository to seed from"};
  settings.backup.repository = *settings.backup.seed_repository;
  return settings;
}

/// Prints a job's progress at a limited rate, and times its phases. Thread-safe.
class ProgressPrinter {
 public:
  /// Returns whether the progress differs from the last one.
  bool report(std::string_view phase, Bytes done, Bytes total) {
    const std::lock_guard lock(mutex_);
    const Tick now = update_elapsed();
    const bool is_new = current_.phase != phase;
    const bool has_changed = is_new || current_.done != done;
    current_ = {std::string(phase), done, total};
    if (is_new && phases_.size() < kMaxJobPhases) phases_.push_back({std::string(phase)});
    if (is_new || now >= printed_at_ + kJobProgressInterval) print(now);
    return has_changed;
  }

  /// Shows the service that the job's process is not frozen.
  void repeat() {
    const std::lock_guard lock(mutex_);
    print(SystemClock().now().tick);
  }

  std::string phase() {
    const std::lock_guard lock(mutex_);
    return current_.phase;
  }

  std::vector<protocol::BackupJobPhase> phases() {
    const std::lock_guard lock(mutex_);
    update_elapsed();
    return phases_;
  }

 private:
  void print(Tick now) {
    printed_at_ = now;
    (void)print_json(encode_json(BackupJobStatus{.progress = current_}));
  }

  Tick update_elapsed() {
    const Tick now = SystemClock().now().tick;
    if (!phases_.empty()) phases_.back().elapsed += now - updated_at_;
    updated_at_ = now;
    return now;
  }

  std::mutex mutex_;
  protocol::BackupJobProgress current_{"starting"};
  std::vector<protocol::BackupJobPhase> phases_;
  Tick updated_at_{};
  Tick printed_at_{};
};

Result<protocol::BackupJobResult> run_watched_job(const protocol::BackupSettings& settings,
                                                  const BackupJobRequest& request,
                                                  ProgressPrinter& progress) {
  const bool is_create = request.kind == protocol::BackupJobKind::Create;
  Watchdog watchdog(
      {.has_containers = !settings.on_coordinator && !runs_beside_others(request.kind),
       .max_unreported = is_create ? std::optional(kMaxTimeWithoutStream) : std::nullopt,
       .on_alive = [&] { progress.repeat(); },
       .on_stall = [&](const std::string& seen) { exit_as_stalled(progress.phase(), seen); }});
  const bool is_long = copies_backup(request.kind);
  ASSIGN_OR_RETURN(const auto source, repository_settings(settings, request));
  ASSIGN_OR_RETURN(const auto repository,
                   open_repository(source, is_long ? kLongOutageLimit : Duration{},
                                   cache_for(request), [&] { watchdog.note_progress(); }));
  const SystemClock clock;
  RetryingRepository retrying(*repository, clock, [&](Duration time) {
    watchdog.note_progress();
    std::this_thread::sleep_for(time);
  });
  const auto report = [&](std::string_view phase, Bytes done, Bytes total) {
    const bool has_changed = progress.report(phase, done, total);
    if (has_changed || !is_create) watchdog.note_progress();
  };
  auto result = run_job({.settings = settings,
                         .request = request,
                         .repository = is_long ? retrying : *repository,
                         .progress = report});
  // On a node, the service does this.
  if (settings.on_coordinator) remove_leftover_locks(make_restic_setup(settings));
  return result;
}

}  // namespace

Result<void> submit_command(const Invocation& invocation) {
  ASSIGN_OR_RETURN(const auto request, decode_json_text<BackupJobRequest>(invocation.input));
  RETURN_IF_ERROR(await_service(invocation.settings));
  const JobSpool spool(invocation.settings.paths);
  RETURN_IF_ERROR(spool.submit(request));
  ASSIGN_OR_RETURN(const auto status, spool.status(request.id));
  return status.error ? *status.error : print_json(encode_json(status));
}

Result<void> follow_command(const Invocation& invocation) {
  const JobSpool spool(invocation.settings.paths);
  BackupJobStatus printed;
  for (Tick repeat_at{};; std::this_thread::sleep_for(kFollowInterval)) {
    ASSIGN_OR_RETURN(const auto status, spool.status(invocation.argument));
    if (status.error) return *status.error;
    const Tick now = SystemClock().now().tick;
    if (status == printed && now < repeat_at) continue;
    printed = status;
    repeat_at = now + kFollowRepeatInterval;
    if (auto sent = print_json(encode_json(printed)); !sent || printed.finished()) return sent;
    RETURN_IF_ERROR(await_service(invocation.settings));
  }
}

Result<void> cancel_command(const Invocation& invocation) {
  const auto canceled = JobSpool(invocation.settings.paths).cancel(invocation.argument);
  return canceled ? print_json(Json::object()) : canceled;
}

Result<void> run_job_command(const Invocation& invocation) {
  ASSIGN_OR_RETURN(const auto request, decode_json_text<BackupJobRequest>(invocation.input));
  ProgressPrinter progress;
  ASSIGN_OR_RETURN(auto result, run_watched_job(invocation.settings, request, progress));
  result.phases = progress.phases();
  return print_json(encode_json(BackupJobStatus{.result = result}));
}

}  // namespace skep::backup
