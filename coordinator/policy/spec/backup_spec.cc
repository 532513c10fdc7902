#include "coordinator/policy/spec/backup_spec.h"

#include <fmt/format.h>

#include "coordinator/config/period.h"

namespace skep::coordinator {
namespace {

std::string interval_text(Duration interval) {
  return interval == Duration{0} ? "off" : "every " + format_period(interval);
}

std::string schedule_text(const protocol::BackupSchedule& schedule) {
  using std::chrono::days, std::chrono::hours, std::chrono::minutes;
  const bool daily = schedule.interval == days(1);
  if (!daily && schedule.interval != days(7)) return interval_text(schedule.interval);
  const auto day = static_cast<std::size_t>(schedule.offset / days(1));
  return fmt::format("{} {:02}:{:02}", daily ? "daily" : kScheduleDays[day],
                     schedule.offset % days(1) / hours(1), schedule.offset % hours(1) / minutes(1));
}

/// The ledger forgets old operations, but only long after the backup that this one calls for.
OperationId last_resync(const PolicyInput& input) {
  OperationId last = 0;
  for (const Operation& operation : input.state.get(fact::kFinishedOperations)) {
    if (std::holds_alternative<ResyncParams>(operation.params) &&
        operation.state == OperationState::Succeeded)
      last = operation.id;
  }
  return last;
}

}  // namespace

protocol::BackupSpec build_backup_spec(const PolicyInput& input,
                                       const ProviderEnvironment& provider) {
  const BackupConfig& backup = input.config.backup;
  protocol::RepositoryAccess access = backup.access;
  if (access.location.empty()) access.location = provider.backup_repository;
  if (!backup.enabled || access.location.empty() || access.password.empty()) return {};
  access.append_only = backup.append_only;
  return {.repository = access,
          .schedule = backup.schedule,
          .keep = backup.keep,
          .archive_binlogs = backup.binlog.enabled,
          .replays = backup.replay,
          .max_local_binlogs = backup.binlog.max_local_size,
          .restored_backup = input.state.get(fact::kRestoredBackup),
          .last_resync = last_resync(input)};
}

std::map<std::string, std::string> list_backup_settings(const BackupConfig& backup) {
  if (backup.declined) return {{"backup", "false"}};
  if (!backup.enabled) return {};
  const protocol::BackupRetention& keep = backup.keep;
  std::map<std::string, std::string> settings{
      {"backup.repository", backup.repository.empty() ? "backups/" : backup.repository},
      {"backup.append_only", backup.append_only ? "true" : "false"},
      {"backup.schedule", schedule_text(backup.schedule)},
      {"backup.verify", interval_text(backup.schedule.verify_interval)},
      {"backup.replay", backup.replay ? "true" : "false"},
      {"backup.keep.last", std::to_string(keep.last)},
      {"backup.keep.daily", std::to_string(keep.daily)},
      {"backup.keep.weekly", std::to_string(keep.weekly)},
      {"backup.keep.monthly", std::to_string(keep.monthly)},
      {"backup.binlog.enabled", backup.binlog.enabled ? "true" : "false"},
      {"backup.binlog.max_local_size", format_bytes(backup.binlog.max_local_size)},
      {"backup.binlog.keep", format_period(keep.binlogs)}};
  if (const auto& prune = backup.prune)
    settings["backup.prune.repository"] =
        prune->repository.empty() ? "backups/" : prune->repository;
  return settings;
}

}  // namespace skep::coordinator
