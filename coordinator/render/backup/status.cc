#include "coordinator/render/backup/status.h"

#include <algorithm>

#include "common/explanation.h"
#include "common/machine_name.h"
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
  if (last->verification && !last->verification->passed) return text + " (FAILED)";
  if (!verified) return text + " (not verified)";
  if (verified->id == last->id) return text + " (verified)";
  return text + " (last verified: " + time_ago(verified->time, now) + ")";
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

void backup_status_fields(Fields& f, const BackupView& backups) {
  const auto backup = [](Fields& b, const protocol::ListedBackup& listed) {
    b("id", listed.id);
    b("time", listed.time);
  };
  const auto period = [](Fields& p, const auto& times) {
    p("from", times.from);
    p("to", std::optional<Utc>(times.to));
  };
  const auto repository = backups.repository.value_or(protocol::RepositorySummary{});
  f("configured", backups.configured);
  f("node", configured_name_if_any(backups.node));
  f("job", backups.job ? std::optional(protocol::to_string(backups.job->kind)) : std::nullopt);
  f.nested("last_backup", repository.last_backup, backup);
  f.nested("last_verified", repository.last_verified, backup);
  f("next_backup", repository.next_backup);
  f.nested("restorable", repository.range, period);
  f.nested("last_gap", repository.last_gap, period);
  f("archive_lag_s", backups.archive_lag);
  f("state_saved_at", repository.state_time);
  f.nested("warnings", backups.warnings, [](Fields& w, const ActiveCondition& warning) {
    w("reason", to_string(warning.reason));
    w("message", warning.message);
    w("duration_s", warning.duration);
    w("fix", warning.explanation.fix);
  });
}

}  // namespace skep::coordinator
