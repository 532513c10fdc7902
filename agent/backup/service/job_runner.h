// Runs the spooled jobs, each as a process `skep-backup run`.

#pragma once

#include <atomic>
#include <future>
#include <list>
#include <optional>
#include <vector>

#include "agent/backup/service/job_spool.h"
#include "protocol/backup/status.h"

namespace skep::backup {

struct FinishedJob {
  protocol::BackupJobRequest request;
  Result<void> outcome;
};

/// Jobs run one at a time in the order of their arrival, except for runs_beside_others(). A job
/// that was running when the service ended fails with Reason::BackupJobInterrupted. Not
/// thread-safe.
class JobRunner {
 public:
  /// A job prints a line every few seconds, and ends itself if it makes no progress. One that
  /// prints nothing during `max_silent_polls` calls of poll() fails with Reason::BackupJobStalled.
  JobRunner(JobSpool spool, int max_silent_polls)
      : spool_(std::move(spool)), max_silent_polls_(max_silent_polls) {}
  JobRunner(const JobRunner&) = delete;
  JobRunner& operator=(const JobRunner&) = delete;
  /// Kills the running jobs, and waits until they have been cleaned up.
  ~JobRunner();

  /// Starts, cancels and collects jobs without waiting for any. Calls `on_finished` for a job just
  /// before it leaves the spool's queue.
  void poll(const protocol::BackupSettings& settings, Utc now,
            const std::function<void(FinishedJob)>& on_finished);

  bool idle() const { return processes_.empty(); }
  /// Returns the running job, unless it runs beside others.
  std::optional<protocol::RunningBackupJob> running() const;

 private:
  struct Process {
    protocol::BackupJobRequest request;
    Utc started{};
    std::atomic<bool> cancel = false;
    std::atomic<bool> has_exited = false;
    std::atomic<int> silent_polls = 0;
    std::shared_future<protocol::BackupJobStatus>
        outcome;  // Last, because it waits when destroyed.

    bool has_outcome() const { return outcome.wait_for(Duration{0}) == std::future_status::ready; }
  };

  static protocol::BackupJobStatus run_process(const protocol::BackupSettings& settings,
                                               Process& process);

  /// Returns the job's final status if it has one.
  std::optional<protocol::BackupJobStatus> advance(const protocol::BackupJobRequest& request,
                                                   const protocol::BackupSettings& settings,
                                                   Utc now);

  JobSpool spool_;
  int max_silent_polls_;
  std::list<Process> processes_;
  std::list<Process> ended_;  // Their jobs have finished, but they may still be dying.
};

}  // namespace skep::backup
