#include "protocol/backup/job.h"

namespace skep::protocol {

bool is_backup_job_id(std::string_view id) {
  return !id.empty() && id.size() <= 64 &&
         id.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == std::string_view::npos;
}

std::string describe_progress(const BackupJobProgress& progress) {
  if (progress.done == Bytes{}) return progress.phase;
  const bool has_total = progress.total >= progress.done;
  return progress.phase + " (" + format_bytes(progress.done) +
         (has_total ? " of " + format_bytes(progress.total) : "") + ")";
}

}  // namespace skep::protocol
