#include "agent/backup/service/job_runner.h"

#include <algorithm>
#include <cstdio>

#include "agent/backup/schedule/problems.h"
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

bool compete(const BackupJobRequest& a, const BackupJobRequest& b) {
  return a.kind == b.kind || (!runs_beside_others(a.kind) && !runs_beside_others(b.kind));
}

BackupJobStatus frozen_status(const NodeId& node) {
  return {.error =
              Error{Code::Unavailable,
                    "the job on " + node.value + " stopped responding, and was ended",
                    Reason::BackupJobStalled,
                    {.cause = "Its process was frozen, or waits for a disk or a mount.",
                     .fix = {"Run the command again. Scheduled jobs are retried by themselves.",
                             "skep ssh " + node.value + " -- dmesg  # if it recurs"}}}};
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

}  // namespace

BackupJobStatus JobRunner::run_process(const protocol::BackupSettings& settings, Process& process) {
  const BackupJobRequest& request = process.request;
  const auto on_line = [&](std::string_view line) {
    process.silent_polls = 0;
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
           .on_line = on_line,
           .cancel = &process.cancel});
  process.has_exited = true;
  remove_abandoned_scratch(settings.paths.volume);
  if (!exited)
    return process.cancel ? canceled_status()
                          : interrupted_status(settings.node, exited.error().message);

  const std::string output = trim_right(exited->out);
  auto last = decode_json_text<BackupJobStatus>(output.substr(output.rfind('\n') + 1));
  if (last && last->finished()) return *std::move(last);
  const int code = exited->status;
  return interrupted_status(
      settings.node, code > 128 ? "It was killed by signal " + std::to_string(code - 128) + "."
                                : "It exited with status " + std::to_string(code) + ".");
}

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
    const auto process = std::ranges::find(processes_, request.id,
                                           [](const Process& each) { return each.request.id; });
    if (process != processes_.end()) ended_.splice(ended_.end(), processes_, process);
    log::info("job_finished", {{"id", request.id},
                               {"kind", to_string(request.kind)},
                               {"outcome", status->error ? one_line(*status->error) : "ok"}});
  }
  ended_.remove_if([](const Process& each) { return each.has_outcome(); });
}

std::optional<BackupJobStatus> JobRunner::advance(const BackupJobRequest& request,
                                                  const protocol::BackupSettings& settings,
                                                  Utc now) {
  const auto current = std::ranges::find_if(
      processes_, [&](const Process& each) { return compete(each.request, request); });
  const bool canceled = spool_.is_canceled(request.id);
  if (current != processes_.end() && current->request.id == request.id) {
    if (canceled) current->cancel = true;
    if (current->has_outcome()) return current->outcome.get();
    if (current->has_exited || ++current->silent_polls < max_silent_polls_) return std::nullopt;
    // The next job does not wait for the end, because the process may be impossible to kill.
    current->cancel = true;
    return frozen_status(settings.node);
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
  process.outcome = std::async(std::launch::async, run_process, settings, std::ref(process));
  return std::nullopt;
}

std::optional<protocol::RunningBackupJob> JobRunner::running() const {
  for (const Process& process : processes_) {
    const auto status = spool_.status(process.request.id);
    if (!runs_beside_others(process.request.kind) && status)
      return {{process.request.id, process.request.kind, process.started, status->progress}};
  }
  return std::nullopt;
}

}  // namespace skep::backup
