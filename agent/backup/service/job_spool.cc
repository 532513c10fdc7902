#include "agent/backup/service/job_spool.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <tuple>

#include "agent/backup/schedule/scheduler.h"
#include "agent/backup/service/json_file.h"
#include "common/reasons/backup.h"

namespace skep::backup {
namespace {

using protocol::BackupJobKind;
using protocol::BackupJobRequest;
using protocol::BackupJobStatus;

constexpr std::size_t kMaxQueuedJobs = 16;
constexpr std::size_t kMaxJobResults = 50;

bool is_present(const std::string& path) {
  return ::access(path.c_str(), F_OK) == 0;
}

std::vector<std::string> ids_by_age(const std::string& directory) {
  const auto names = list_directory(directory);
  if (!names || !*names) return {};
  std::vector<std::tuple<time_t, long, std::string>> files;
  for (const std::string& name : **names) {
    struct stat file {};
    if (protocol::is_backup_job_id(name) && ::stat((directory + name).c_str(), &file) == 0)
      files.emplace_back(file.st_mtim.tv_sec, file.st_mtim.tv_nsec, name);
  }
  std::ranges::sort(files);
  std::vector<std::string> ids;
  ids.reserve(files.size());
  for (const auto& file : files) ids.push_back(std::get<std::string>(file));
  return ids;
}

bool displaces(const BackupJobRequest& request, const BackupJobRequest& earlier) {
  if (is_background_trial(earlier)) return request.kind != BackupJobKind::Flush;
  if (request.kind == BackupJobKind::Stage)
    return is_automatic(earlier) || earlier.kind == BackupJobKind::Stage;
  return request.kind == BackupJobKind::Extract && is_automatic(earlier);
}

}  // namespace

bool runs_beside_others(BackupJobKind kind) {
  return kind == BackupJobKind::Flush || kind == BackupJobKind::Repair;
}

JobSpool::JobSpool(const protocol::BackupPaths& paths)
    : queue_(paths.spool + "/queue/"),
      results_(paths.spool + "/results/"),
      progress_(paths.run + "/progress/") {}

Result<void> JobSpool::submit(const BackupJobRequest& request) const {
  if (!protocol::is_backup_job_id(request.id)) return Error{Code::Invalid, "malformed job ID"};
  if (status(request.id)) return {};
  const auto ahead = unfinished();
  if (ahead.size() >= kMaxQueuedJobs) {
    return Error{Code::Unavailable,
                 "the node already has " + std::to_string(ahead.size()) + " unfinished backup jobs",
                 Reason::BackupQueueFull,
                 {.fix = {"Try again once they have finished."}}};
  }
  RETURN_IF_ERROR(write_json_file(queue_ + request.id, request));
  for (const BackupJobRequest& earlier : ahead) {
    if (displaces(request, earlier)) (void)cancel(earlier.id);
  }
  return {};
}

Result<BackupJobStatus> JobSpool::status(const std::string& id) const {
  const Error unknown{Code::NotFound, "the node has no such backup job", Reason::BackupJobNotFound};
  if (!protocol::is_backup_job_id(id)) return unknown;
  // The result is read last, because finish() writes it before it removes the other files.
  const bool queued = is_present(queue_ + id);
  const auto progress = read_json_file<protocol::BackupJobProgress>(progress_ + id);
  if (auto result = read_json_file<BackupJobStatus>(results_ + id)) return *std::move(result);
  if (!queued) return unknown;
  if (progress) return BackupJobStatus{.progress = *progress};
  for (const BackupJobRequest& other : unfinished()) {
    if (other.id == id || runs_beside_others(other.kind) || !is_started(other.id)) continue;
    return BackupJobStatus{
        .progress = {"waiting for the running " + std::string(to_string(other.kind)) + " job"}};
  }
  return BackupJobStatus{.progress = {"starting"}};
}

Result<void> JobSpool::cancel(const std::string& id) const {
  if (!protocol::is_backup_job_id(id) || !is_present(queue_ + id)) return {};
  return replace_file(queue_ + id + ".cancel", "");
}

std::vector<BackupJobRequest> JobSpool::unfinished() const {
  std::vector<BackupJobRequest> requests;
  for (const std::string& id : ids_by_age(queue_)) {
    if (auto request = read_json_file<BackupJobRequest>(queue_ + id); request && request->id == id)
      requests.push_back(*std::move(request));
  }
  return requests;
}

bool JobSpool::is_started(const std::string& id) const {
  return is_present(queue_ + id + ".started") || is_present(results_ + id);
}

bool JobSpool::is_canceled(const std::string& id) const {
  return is_present(queue_ + id + ".cancel");
}

Result<void> JobSpool::start(const std::string& id) const {
  return replace_file(queue_ + id + ".started", "");
}

void JobSpool::set_progress(const std::string& id,
                            const protocol::BackupJobProgress& progress) const {
  (void)write_json_file(progress_ + id, progress);
}

Result<void> JobSpool::finish(const std::string& id, const BackupJobStatus& result) const {
  if (!is_present(results_ + id)) {
    const auto ids = ids_by_age(results_);
    for (std::size_t i = 0; i + kMaxJobResults <= ids.size(); ++i)
      (void)remove_file(results_ + ids[i]);
    RETURN_IF_ERROR(write_json_file(results_ + id, result));
  }
  for (const std::string& path :
       {progress_ + id, queue_ + id + ".cancel", queue_ + id + ".started"})
    ::unlink(path.c_str());
  return remove_file(queue_ + id);
}

}  // namespace skep::backup
