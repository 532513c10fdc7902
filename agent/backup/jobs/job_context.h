// What a job works with. Each job is a process of its own, and is canceled by being killed.

#pragma once

#include <functional>
#include <string_view>

#include "agent/backup/repository/repository.h"
#include "protocol/backup/job.h"
#include "protocol/backup/settings.h"

namespace skep::backup {

struct JobContext {
  const protocol::BackupSettings& settings;
  const protocol::BackupJobRequest& request;
  Repository& repository;
  /// Reports the current phase, such as "downloading". `total` is 0 if it is not known. It is cheap
  /// and thread-safe. The caller of the job derives BackupJobResult::phases from it. A job that
  /// neither calls it nor uses CPU time or I/O for minutes is ended: see commands/watchdog.h.
  std::function<void(std::string_view phase, Bytes done, Bytes total)> progress;
};

}  // namespace skep::backup
