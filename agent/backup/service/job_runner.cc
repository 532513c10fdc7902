#include "agent/backup/service/job_runner.h"

#include <algorithm>
#include <cstdio>

#include "agent/backup/plan/problems.h"
#include "agent/backup/scratch/directory.h"
#include "agent/backup/service/json_file.h"
#include "common/explanation.h"
#include "common/log.h"
#include "common/processes.h"
#include "common/reasons/backup.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

using protocol::BackupJobRequest;
using protocol::BackupJobStatus;

/// A job that hangs must not hold up the others forever. Preparing a backup and checking its tables
/// report no progress.
constexpr Duration kMaxJobSilence = std::chrono::days(1);

bool is_flush(const BackupJobRequest& request) {
  return request.kind == protocol::BackupJobKind::Flush;
}

BackupJobStatus canceled_status() {
  return {.error = Error{Code::Unavailable, "the job was canceled", Reason::BackupJobCanceled}};
}

BackupJobStatus interrupted_status(const NodeId& node, std::string cause) {
  return {.error =
              Error{Code::Unavailable,
                    "the job on " + node.value + " was interrupted",
                    Reason::BackupJobInterrupted,
                    {.cause = std::move(cause),
                     .fix = {"Run the command again. Scheduled jobs are retried by themselves.",
                             "skep logs " + node.value + " --container backup"}}}};
}

BackupJobStatus run_job_process(const protocol::BackupSettings& settings,
                                const BackupJobRequest& request, const std::atomic<bool>& cancel) {
  const auto on_line = [&](std::string_view line) {
    if (!line.starts_with('{')) {
      std::fprintf(stderr, "%s\n", std::string(line).c_str());  // The job's log.
    } else if (const auto status = decode_json_text<BackupJobStatus>(line)) {
      if (!status->finished()) JobSpool(settings.paths).set_progress(request.id, status->progress);
    }
  };
  const auto exited =
      run({.argv = {settings.paths.bundle + "/bin/skep-backup", "--config", "-", "run"},
           .input = encode_backup_settings(settings).reveal() + dump_json(encode_json(request)),
           .inherit_environment = true,
           .timeout = std::chrono::years(1),
           .idle_timeout = kMaxJobSilence,
           .on_line = on_line,
           .cancel = &cancel});
  remove_abandoned_scratch(settings.paths.volume);
  if (!exited)
    return cancel ? canceled_status() : interrupted_status(settings.node, exited.error().message);

  const std::string output = trim_right(exited->out);
  auto last = decode_json_text<BackupJobStatus>(output.substr(output.rfind('\n') + 1));
  if (last && last->finished()) return *std::move(last);
  const int code = exited->status;
  return interrupted_status(
      settings.node, code > 128 ? "It was killed by signal " + std::to_string(code - 128) + "."
                                : "It exited with status " + std::to_string(code) + ".");
}

}  // namespace

JobRunner::~JobRunner() {
  for (Process& process : processes_) process.cancel = true;
}

void JobRunner::poll(const protocol::BackupSettings& settings, Utc now,
                     const std::function<void(FinishedJob)>& on_finished) {
  for (const BackupJobRequest& request : spool_.unfinished()) {
    const auto status = advance(request, settings, now);
    if (!status) continue;
    on_finished({request, status->error ? *status->error : Result<void>{}});
    if (!spool_.finish(request.id, *status)) continue;
    std::erase_if(processes_, [&](const Process& each) { return each.request.id == request.id; });
    log::info("job_finished", {{"id", request.id},
                               {"kind", to_string(request.kind)},
                               {"outcome", status->error ? one_line(*status->error) : "ok"}});
  }
}

std::optional<BackupJobStatus> JobRunner::advance(const BackupJobRequest& request,
                                                  const protocol::BackupSettings& settings,
                                                  Utc now) {
  const auto current = std::ranges::find_if(
      processes_, [&](const Process& each) { return is_flush(each.request) == is_flush(request); });
  const bool canceled = spool_.is_canceled(request.id);
  if (current != processes_.end() && current->request.id == request.id) {
    if (canceled) current->cancel = true;
    if (current->outcome.wait_for(Duration{0}) != std::future_status::ready) return std::nullopt;
    return current->outcome.get();
  }
  if (canceled) return canceled_status();
  if (spool_.is_started(request.id))
    return interrupted_status(settings.node, "The backup service or the machine has restarted.");
  if (current != processes_.end()) return std::nullopt;

  if (const auto marked = spool_.start(request.id); !marked)
    return BackupJobStatus{.error = reportable_error(marked.error())};
  log::info("job_started", {{"id", request.id}, {"kind", to_string(request.kind)}});
  Process& process = processes_.emplace_back();
  process.request = request;
  process.started = now;
  process.outcome =
      std::async(std::launch::async, run_job_process, settings, request, std::cref(process.cancel));
  return std::nullopt;
}

std::optional<protocol::RunningBackupJob> JobRunner::running() const {
  for (const Process& process : processes_) {
    const auto status = spool_.status(process.request.id);
    if (!is_flush(process.request) && status)
      return {{process.request.id, process.request.kind, process.started, status->progress}};
  }
  return std::nullopt;
}

}  // namespace skep::backup
