#include "agent/backup/archive/wraparound_guard.h"

#include "agent/backup/member/member_sql.h"
#include "common/log.h"

namespace skep::backup {

bool WraparoundGuard::must_rotate(const std::string& directory) {
  const auto files = list_binlogs(directory);
  if (!files || files->empty()) return false;
  if (files->front() != position_.file) {
    position_ = {.file = files->front()};
    has_zero_ = false;
  }
  const auto visit = [this](const binlog::Transaction& transaction) {
    has_zero_ = has_zero_ || transaction.gtid.sequence == 0;
    return binlog::Next::Continue;
  };
  const auto read = read_binlog(directory, position_, {visit});
  if (!read && read.error().code == Code::NotFound) *this = {};  // An SST has replaced the file.
  return has_zero_;
}

void WraparoundGuard::step(const protocol::BackupPaths& paths) {
  if (!must_rotate(paths.volume + "/data")) return;
  // This fails while the member is stopped, whose next start opens a new file anyway.
  if (run_sql(paths.socket, {kLocalSession, "FLUSH LOCAL BINARY LOGS"})) {
    log::warn("gtids_wrapped_around", {{"file", binlog_name(position_.file)}});
  }
}

}  // namespace skep::backup
