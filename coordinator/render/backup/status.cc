#include "coordinator/render/backup/status.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/explanation.h"
#include "common/machine_name.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {
namespace {

/// An archive that lags by less than this is keeping up.
constexpr Duration kNormalArchiveLag{30'000};

bool is_archiving(const BackupView& backups) {
  if (!backups.repository || !backups.repository->range || !backups.archive_lag) return false;
  const auto& gap = backups.repository->last_gap;
  return (!gap || gap->to) && *backups.archive_lag < kNormalArchiveLag;
}

std::string last_backup_phrase(const protocol::RepositorySummary& repository, Utc now) {
  const auto& last = repository.last_backup;
  const auto& verified = repository.last_verified;
  if (!last) return "no backup yet";
  const std::string text = "last backup " + time_ago(last->time, now);
  if (!verified) return text + " (not verified)";
  if (verified->id == last->id) return text + " (verified)";
  return text + " (last verified: " + time_ago(verified->time, now) + ")";
}

Json time_or_null(std::optional<Utc> time) {
  return time ? Json(format_rfc3339(*time)) : Json();
}

Json backup_or_null(const std::optional<protocol::ListedBackup>& backup) {
  return backup ? Json{{"id", backup->id}, {"time", format_rfc3339(backup->time)}} : Json();
}

Json period_or_null(const auto& period) {
  if (!period) return {};
  return {{"from", format_rfc3339(period->from)}, {"to", time_or_null(period->to)}};
}

}  // namespace

std::vector<std::string> backup_headline(const View& view) {
  const BackupView& backups = view.backups;
  std::vector<std::string> phrases;
  if (const auto& repository = backups.repository) {
    phrases.push_back(last_backup_phrase(*repository, view.at));
    if (repository->range)
      phrases.push_back("restorable to " + time_ago(repository->range->to, view.at));
  } else if (view.serving && backups.configured && backups.warnings.empty()) {
    // After a start, a restore or a handover, the backup node first has to read the repository.
    phrases.emplace_back("waiting for the backup status");
  }
  if (backups.job && backups.job->kind == protocol::BackupJobKind::Create)
    phrases.emplace_back("backing up");
  return phrases;
}

std::string backup_warnings_text(const BackupView& backups) {
  std::string text;
  for (const ActiveCondition& warning : backups.warnings)
    text += "Warning: " + full_text(warning.message, warning.explanation) + "\n";
  return text;
}

std::string unarchived_data_warning(const View& view) {
  if (view.writer.empty() || is_archiving(view.backups)) return "";
  return "Warning: the repository may not hold the present data, or not all of it. To be able to\n"
         "return to that data with `skep restore`, run `skep backup create` first.\n\n";
}

Json backup_status_json(const BackupView& backups) {
  const auto repository = backups.repository.value_or(protocol::RepositorySummary{});
  Json warnings = Json::array();
  for (const ActiveCondition& warning : backups.warnings) {
    warnings.push_back({{"reason", to_string(warning.reason)},
                        {"message", warning.message},
                        {"duration_s", to_seconds(warning.duration)},
                        {"fix", warning.explanation.fix}});
  }
  return {{"configured", backups.configured},
          {"node", backups.node.empty() ? Json() : Json(configured_name(backups.node).value)},
          {"job", backups.job ? Json(protocol::to_string(backups.job->kind)) : Json()},
          {"last_backup", backup_or_null(repository.last_backup)},
          {"last_verified", backup_or_null(repository.last_verified)},
          {"next_backup", time_or_null(repository.next_backup)},
          {"restorable", period_or_null(repository.range)},
          {"last_gap", period_or_null(repository.last_gap)},
          {"archive_lag_s", backups.archive_lag ? Json(to_seconds(*backups.archive_lag)) : Json()},
          {"state_saved_at", time_or_null(repository.state_time)},
          {"warnings", std::move(warnings)}};
}

}  // namespace skep::coordinator
