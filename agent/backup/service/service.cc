#include "agent/backup/service/service.h"

#include <unistd.h>

#include <atomic>
#include <csignal>

#include "agent/backup/service/json_file.h"
#include "agent/backup/service/workers.h"
#include "common/log.h"
#include "common/reasons/backup.h"

namespace skep::backup {
namespace {

/// How soon a job starts after it is submitted.
constexpr Duration kSpoolPollInterval{200};
constexpr Duration kMaxJobSilence{60'000};
constexpr Duration kStatusInterval{1'000};
/// An unreachable repository delays `skep down` by no more than this.
constexpr unsigned kMaxStopSeconds = 20;

std::atomic<bool> stop_requested = false;

std::string status_path(const protocol::BackupPaths& paths) {
  return paths.run + "/" + protocol::BackupStatusFile::kName;
}

/// Tells when a file has new content.
class WatchedFile {
 public:
  explicit WatchedFile(std::string path) : path_(std::move(path)) {}

  /// The first call returns true if the file exists. A file that is missing has not changed.
  bool has_changed() {
    const std::string text = read_file(path_).value_or(std::nullopt).value_or(text_);
    return std::exchange(text_, text) != text;
  }
  const std::string& text() const { return text_; }

 private:
  std::string path_;
  std::string text_;
};

}  // namespace

Result<protocol::BackupSettings> load_settings(const std::string& path) {
  ASSIGN_OR_RETURN(const auto text, read_file(path));
  if (text) return protocol::decode_backup_settings(*text);
  return Error{Code::NotFound,
               "backups are not set up on this node",
               Reason::BackupServiceDown,
               {.evidence = {path + " does not exist"}, .fix = {"skep up"}}};
}

Result<void> serve(const std::string& settings_path, protocol::BackupSettings settings) {
  ASSIGN_OR_RETURN(const auto lock, FileLock::try_acquire(settings.paths.run + "/service.lock"));
  std::signal(SIGTERM, [](int) { stop_requested = true; });
  std::signal(SIGALRM, [](int) { ::_exit(0); });
  log::info("service_started");

  WatchedFile settings_file(settings_path);
  WatchedFile build_id(settings.paths.bundle + "/build-id");
  build_id.has_changed();
  bool upgraded = false;
  Workers workers(settings);
  JobRunner jobs(JobSpool(settings.paths), kMaxJobSilence / kSpoolPollInterval);
  for (Tick report_at{}; !stop_requested && !(upgraded && jobs.idle());) {
    std::this_thread::sleep_for(kSpoolPollInterval);
    if (settings_file.has_changed()) {
      settings = protocol::decode_backup_settings(settings_file.text()).value_or(settings);
      workers.set_settings(settings);
    }
    const Now now = SystemClock().now();
    jobs.poll(settings, now.utc, [&](FinishedJob job) { workers.on_finished(std::move(job)); });
    if (now.tick < report_at) continue;

    report_at = now.tick + kStatusInterval;
    protocol::BackupStatusFile file{now.tick.time_since_epoch(), workers.status()};
    file.status.alive = true;
    file.status.job = jobs.running();
    (void)write_json_file(status_path(settings.paths), file);
    upgraded = upgraded || build_id.has_changed();
  }
  log::info("service_stopping", {{"upgraded", upgraded}});
  ::alarm(kMaxStopSeconds);
  workers.request_stop();
  return {};
}

bool is_service_alive(const protocol::BackupPaths& paths) {
  const auto file = read_json_file<protocol::BackupStatusFile>(status_path(paths));
  return file && file->is_recent(SystemClock().now().tick);
}

}  // namespace skep::backup
