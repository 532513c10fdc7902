#include "agent/backup/commands/watchdog.h"

#include <unistd.h>

#include <condition_variable>
#include <mutex>

#include "agent/backup/commands/commands.h"
#include "agent/backup/repository/process_usage.h"
#include "agent/backup/scratch/tool.h"
#include "common/files.h"
#include "common/json_codec.h"
#include "common/reasons/backup.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

/// Docker starts these programs, so they are not descendants of the job.
bool is_in_scratch_container(const std::string& pid) {
  return ::access(("/proc/" + pid + "/root" + kControlMount).c_str(), F_OK) == 0;
}

/// Call this on the watchdog's thread, whose own work is no progress.
std::vector<ProcessUsage> read_command_usage(bool has_containers) {
  std::vector<ProcessUsage> processes;
  const auto watchdog = read_process_usage("thread-self");
  if (auto self = read_process_usage("self"); self && watchdog) {
    self->cpu -= watchdog->cpu;
    self->io.count -= std::min(self->io, watchdog->io).count;
    processes.push_back(*self);
  }
  const auto entries = list_directory("/proc");
  if (!entries || !*entries) return processes;
  for (const std::string& pid : **entries) {
    const auto usage = is_digits(pid) ? read_process_usage(pid) : std::nullopt;
    if (!usage) continue;
    // restic has its own limits. It matters here only if it cannot be killed.
    const bool is_blocked_child = usage->parent == ::getpid() && usage->state == 'D';
    if (is_blocked_child || (has_containers && is_in_scratch_container(pid)))
      processes.push_back(*usage);
  }
  return processes;
}

}  // namespace

Watchdog::Watchdog(Options options)
    : options_(std::move(options)), thread_([this](const std::stop_token& stop) { watch(stop); }) {}

void Watchdog::watch(const std::stop_token& stop) {
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::condition_variable_any stopping;
  // Only intervals count, so that a pause of the whole machine does not look like a stall.
  Tick now{};
  Tick reported_at{};
  StallDetector stalls(options_.limits, now);
  while (!stopping.wait_for(lock, stop, options_.interval, [&] { return stop.stop_requested(); })) {
    now += options_.interval;
    if (has_progress_.exchange(false)) {
      reported_at = now;
      stalls.note_progress(now);
    }
    auto stall = stalls.observe(read_command_usage(options_.has_containers), now);
    if (options_.max_unreported && now - reported_at >= *options_.max_unreported)
      stall = "no data for " + format_duration(*options_.max_unreported) +
              "; a lock on the member can cause that";
    if (stall) return options_.on_stall(*stall);
    options_.on_alive();
  }
}

void exit_as_stalled(const std::string& activity, const std::string& evidence) {
  const Error error{
      Code::Unavailable,
      "the job made no progress while " + activity + ", and was ended",
      Reason::BackupJobStalled,
      {.cause = "One of its programs, Docker, the member, a disk or a mount hangs.",
       .evidence = {evidence},
       .fix = {"Run the command again. Scheduled jobs are retried by themselves.",
               "skep status  # if it recurs; `--node` lets another node back up or verify"}}};
  (void)print_json({{"error", encode_json(error)}});
  ::_exit(1);
}

}  // namespace skep::backup
