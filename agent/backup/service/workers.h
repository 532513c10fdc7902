// The service's two background threads. They may block on the repository for a long time, while the
// main thread keeps running jobs and reporting.

#pragma once

#include <atomic>
#include <condition_variable>
#include <mutex>
#include <thread>
#include <vector>

#include "agent/backup/repository/repository.h"
#include "agent/backup/schedule/problems.h"
#include "agent/backup/service/job_runner.h"
#include "common/mailbox.h"

namespace skep::backup {

/// One thread runs the Candidacy. The other uploads the coordinator's state and frees local space.
/// The destructor waits until the last transactions and the last state have been uploaded.
class Workers {
 public:
  explicit Workers(protocol::BackupSettings settings);

  void set_settings(protocol::BackupSettings settings);
  void on_finished(FinishedJob job) { finished_.put(std::move(job)); }
  /// Lets both threads begin their last uploads.
  void request_stop();
  protocol::BackupStatus status() const;

 private:
  static constexpr std::size_t kMaxFinishedJobs = 64;

  void run_candidacies(const std::stop_token& stop);
  /// Returns when the service stops, or when the repository or the timeline changes.
  void run_candidacy(const std::stop_token& stop, protocol::BackupSettings settings,
                     Repository& repository);
  void run_housekeeping(const std::stop_token& stop);
  void upload_state(const protocol::BackupSettings& settings, Problems& problems);

  protocol::BackupSettings current_settings() const;
  void publish(protocol::BackupStatus status);
  /// Sleeps until the next whole second of the clock. Returns false if the service is stopping.
  bool wait_for_tick(const std::stop_token& stop);

  const SystemClock clock_{};
  Mailbox<FinishedJob> finished_{kMaxFinishedJobs};
  std::atomic<bool> state_uploaded_ = false;
  /// When the candidacy last finished a step, or had a restic that was within its limits.
  std::atomic<Tick> active_at_ = clock_.now().tick;

  mutable std::mutex mutex_;  // Guards the members up to the threads.
  std::condition_variable_any stopping_;
  protocol::BackupSettings settings_;
  protocol::BackupStatus status_;
  Tick published_at_{};
  std::vector<protocol::BackupProblem> state_problems_;

  std::jthread candidacy_thread_;
  std::jthread housekeeping_thread_;
};

}  // namespace skep::backup
