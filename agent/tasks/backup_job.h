// Has the backup service run a job, and waits for its result.

#pragma once

#include <cstdint>

#include "agent/tasks/task.h"

namespace skep::agent::tasks {

/// The job's ID follows from the task's, so a restarted agent finds the job that is still running.
/// Fails with the job's error, or with Reason::BackupServiceDown.
class BackupJobTask : public Task {
 public:
  explicit BackupJobTask(const protocol::NodeSpec& spec);

  Result<Step> next(const TaskInput& input) override;
  std::vector<Effect> cleanup() const override;

 private:
  enum class Polling : std::uint8_t { Nothing, Settings, Job };

  Result<Step> on_settings(const TaskInput& input);
  Result<Step> on_job_status(const TaskInput& input);
  Result<Step> wait_for_service(const TaskInput& input, Error error) const;

  protocol::BackupJobRequest request_;
  Polling polling_ = Polling::Nothing;
  bool settings_current_ = false;
  bool finished_ = false;
  Duration answered_at_{0};  // The TaskInput::elapsed of the service's last answer.
  std::string activity_ = "waiting for the backup service";
};

}  // namespace skep::agent::tasks
