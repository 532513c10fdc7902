#include "agent/tasks/backup_job.h"

#include <utility>

#include "agent/clients/backup_service.h"
#include "agent/effects/results.h"
#include "common/reasons/backup.h"

namespace skep::agent::tasks {
namespace {

constexpr Duration kJobPollInterval{500};
/// After a reboot, the service starts only once the volume is mounted and Docker runs.
constexpr Duration kBackupServiceTimeout{120'000};

}  // namespace

BackupJobTask::BackupJobTask(const protocol::NodeSpec& spec)
    : request_(spec.task->job.value_or(protocol::BackupJobRequest{})) {
  request_.id = "task-" + spec.cluster.value + "-" + std::to_string(spec.task->id);
}

Result<Step> BackupJobTask::next(const TaskInput& input) {
  if (!backup_service::is_wanted(input.context.spec))
    return Error{Code::Invalid, "the node has no backup repository", Reason::BackupServiceDown};
  const Polling polled = std::exchange(polling_, Polling::Nothing);
  if (polled == Polling::Settings) return on_settings(input);
  if (polled == Polling::Job) return on_job_status(input);
  polling_ = settings_current_ ? Polling::Job : Polling::Settings;
  if (settings_current_) return Execute{activity_, backup_service::submit_job(request_)};
  return Execute{activity_, ReadFile{.path = protocol::kBackupSettingsPath, .max_size = mib(1)}};
}

std::vector<Effect> BackupJobTask::cleanup() const {
  if (finished_) return {};
  return {backup_service::cancel_job(request_.id)};
}

/// The spec that brought the task may also have changed the repository.
Result<Step> BackupJobTask::on_settings(const TaskInput& input) {
  const protocol::NodeSpec& spec = input.context.spec;
  const auto written =
      protocol::decode_backup_settings(file_text(input.result).value_or(std::nullopt).value_or(""));
  settings_current_ = written && written->backup == spec.backup &&
                      written->state_uuid == spec.galera.state_uuid &&
                      written->site == spec.site_number();
  if (settings_current_) return next(input);
  return wait_for_service(input, {Code::Unavailable,
                                  "the agent has not configured the backup service",
                                  Reason::BackupServiceDown,
                                  {.fix = {"skep why " + spec.node.value}}});
}

Result<Step> BackupJobTask::on_job_status(const TaskInput& input) {
  const auto status = backup_service::read_job_status(input.result);
  if (!status) return wait_for_service(input, status.error());
  if (status->error && status->error->reason == Reason::BackupServiceDown)
    return wait_for_service(input, *status->error);
  answered_at_ = input.elapsed;
  finished_ = status->finished();
  if (status->error) return *status->error;
  if (const auto& result = status->result)
    return Succeeded{.message = result->backup.empty() ? "done" : "backup " + result->backup,
                     .job = result};
  activity_ = protocol::describe_progress(status->progress);
  return Sleep{activity_, kJobPollInterval};
}

Result<Step> BackupJobTask::wait_for_service(const TaskInput& input, Error error) const {
  if (input.elapsed - answered_at_ >= kBackupServiceTimeout) return error;
  return Sleep{activity_, kJobPollInterval};
}

}  // namespace skep::agent::tasks
