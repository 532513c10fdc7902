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

/// Jobs run one at a time in the order of their arrival, except that a flush waits only for other
/// flushes. A job that was running when the service ended fails with Reason::BackupJobInterrupted.
/// Not thread-safe.
class JobRunner {
 public:
  explicit JobRunner(JobSpool spool) : spool_(std::move(spool)) {}
  JobRunner(const JobRunner&) = delete;
  JobRunner& operator=(const JobRunner&) = delete;
  /// Kills the running jobs, and waits until they have been cleaned up.
  ~JobRunner();

  /// Starts, cancels and collects jobs without waiting for any. Calls `on_finished` for a job just
  /// before it leaves the spool's queue.
  void poll(const protocol::BackupSettings& settings, Utc now,
            const std::function<void(FinishedJob)>& on_finished);

  bool idle() const { return processes_.empty(); }
  /// Returns the running job, unless it is a flush.
  std::optional<protocol::RunningBackupJob> running() const;

 private:
  struct Process {
    protocol::BackupJobRequest request;
    Utc started{};
    std::atomic<bool> cancel = false;
    std::shared_future<protocol::BackupJobStatus>
        outcome;  // Last, because it waits when destroyed.
  };

  /// Returns the job's final status if it has one.
  std::optional<protocol::BackupJobStatus> advance(const protocol::BackupJobRequest& request,
                                                   const protocol::BackupSettings& settings,
                                                   Utc now);

  JobSpool spool_;
  std::list<Process> processes_;
};

}  // namespace skep::backup
