// Decides which job the backup node starts by itself.

#pragma once

#include <cstdint>
#include <optional>

#include "agent/backup/schedule/election.h"
#include "agent/backup/schedule/problems.h"
#include "protocol/backup/settings.h"

namespace skep::backup {

/// Returns whether the service has submitted the job itself.
bool is_automatic(const protocol::BackupJobRequest& request);

/// Returns whether the job is one of the trials that use the time between other jobs. Any other job
/// may cancel it.
bool is_background_trial(const protocol::BackupJobRequest& request);

struct ScheduleInput {
  const protocol::BackupSettings& settings;
  const MemberView& view;
  const protocol::RepositorySummary& summary;
  bool needs_first_backup = false;
  bool prunable = false;  // Retention would remove something.
  Now now;
  std::size_t segments = 0;        // The number of binlog segments in the repository.
  std::string backup_to_replay{};  // At `summary.next_replay`.
};

/// One object lasts as long as the node is the backup node.
class Scheduler {
 public:
  explicit Scheduler(Now now);

  /// Returns the job that has been due the longest, or nullopt. A job that has failed waits for its
  /// retry, and lets the others pass. Trials come last, and take at most half of the time. Call
  /// this about every second while no job is running.
  std::optional<protocol::BackupJobRequest> next(const ScheduleInput& input);

  /// Records the outcome of any job on this node. Failures count only for automatic jobs.
  void on_finished(const protocol::BackupJobRequest& request, const Result<void>& outcome, Now now);

  std::vector<protocol::BackupProblem> problems() const { return problems_.list(); }

 private:
  bool wants_extra_backup(const ScheduleInput& input) const;

  Problems problems_;
  Tick started_;
  Tick unsettled_at_;  // The last time that a member was missing or drained.
  Tick prune_at_;
  Tick merge_at_;
  std::optional<Tick> trial_started_at_;
  Tick trial_at_{};  // The end of the pause after the last trial.
  bool has_merged_ = false;
  bool has_unused_data_ = false;     // Merging frees no space. Only the next prune does.
  std::uint32_t extra_backups_ = 0;  // Recent backups outside the schedule.
  Tick extra_backup_at_{};           // The next one may not start earlier.
};

}  // namespace skep::backup
