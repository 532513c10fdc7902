// The files through which commands hand jobs to the service, and get their results.
//
//   SPOOL/queue/ID           The request, until the job has finished.
//   SPOOL/queue/ID.started   The job has started, and will not start again.
//   SPOOL/queue/ID.cancel    The job is to be canceled.
//   SPOOL/results/ID         The final status.
//   RUN/progress/ID          The progress of a running job.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "protocol/backup/job.h"
#include "protocol/backup/settings.h"

namespace skep::backup {

/// Returns whether a job waits only for others of its kind. A repair may be what another job needs.
bool runs_beside_others(protocol::BackupJobKind kind);

/// Any number of threads and processes may use the same spool.
class JobSpool {
 public:
  explicit JobSpool(const protocol::BackupPaths& paths);

  /// Queues the job unless its ID is known. A restore cancels the automatic jobs ahead of it, and
  /// any job but a flush cancels a background trial. Fails with Reason::BackupQueueFull, or with
  /// Code::Invalid for a malformed ID.
  Result<void> submit(const protocol::BackupJobRequest& request) const;
  /// Fails with Reason::BackupJobNotFound. Only the last 50 results are kept.
  Result<protocol::BackupJobStatus> status(const std::string& id) const;
  /// Does nothing unless the job is unfinished.
  Result<void> cancel(const std::string& id) const;

  /// Returns the waiting and running jobs, oldest first.
  std::vector<protocol::BackupJobRequest> unfinished() const;
  bool is_started(const std::string& id) const;
  bool is_canceled(const std::string& id) const;
  Result<void> start(const std::string& id) const;
  void set_progress(const std::string& id, const protocol::BackupJobProgress& progress) const;
  /// Stores the result unless there is one, and removes the job from the queue.
  Result<void> finish(const std::string& id, const protocol::BackupJobStatus& result) const;

 private:
  // Each of these ends with a slash.
  std::string queue_;
  std::string results_;
  std::string progress_;
};

}  // namespace skep::backup
